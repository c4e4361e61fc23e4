using System.Security.Authentication;

namespace Ambry.Sites.Transport;

/// <summary>Translates the faults of the HTTP client into IOExceptions for an operator. Pure.</summary>
internal static class LinkFaults
{
    public const string WrongCertificate =
        "it presents the wrong certificate, so the address belongs to another store, or a proxy ends TLS";

    public static bool IsOfTransport(Exception fault) => fault
        is (IOException and not SiteRefusedException) or HttpRequestException or AuthenticationException
        or OperationCanceledException or ObjectDisposedException;

    /// <summary>Returns a cancellation if the caller has cancelled.</summary>
    public static Exception Translate(string address, Exception fault, CancellationToken token) =>
        token.IsCancellationRequested
            ? new OperationCanceledException(null, fault, token)
            : new IOException($"{address}: {Describe(fault, fault.GetBaseException().Message.TrimEnd('.'))}", fault);

    private static string Describe(Exception fault, string cause) => fault switch
    {
        _ when cause == WrongCertificate => cause,
        { InnerException: HttpRequestException { StatusCode: not null } } => fault.Message,
        OperationCanceledException => "no connection was made in time; check the network and the firewalls",
        ObjectDisposedException => "the connection was closed here",
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
            $"the TLS handshake failed ({cause}); the site is starting, or this is not its site listener",
        HttpRequestException { HttpRequestError: HttpRequestError.NameResolutionError } =>
            $"the host name does not resolve ({cause}); see site.address at that site",
        HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError } => $"cannot connect ({cause})",
        _ => $"the connection broke ({cause})",
    };
}
