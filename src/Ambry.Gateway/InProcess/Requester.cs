using Ambry.Access;
using Ambry.Gateway.Limits;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Auth;

namespace Ambry.Gateway.InProcess;

/// <summary>The caller of an in-process operation. Immutable.</summary>
/// <param name="Principal">
/// Holds its policies as they were when it was looked up, so a long job looks it up again for each operation.
/// </param>
/// <param name="Origin">
/// Gives aws:SourceIp and aws:SecureTransport. Code that acts for a connected client passes that client's origin, or
/// the client would escape the conditions that bind its own requests.
/// </param>
public sealed record Requester(Principal Principal, ClientOrigin Origin)
{
    /// <summary>Gives s3:TlsVersion, aws:UserAgent and aws:Referer; null without a client.</summary>
    internal Func<string, string?>? FindTransportKey { get; init; }

    /// <summary>Null without a client: workers have no rate limits.</summary>
    internal Func<CallRates?>? FindRates { get; init; }

    /// <summary>Gives s3:authType and the other keys of a signature; null if nothing was signed.</summary>
    internal S3Authentication? Signature { get; init; }

    /// <summary>Policies see a signature of version 4 in a header, as in the console's other requests.</summary>
    public bool CountsAsSigned { get; init; }

    public PolicyExemption Exemption { get; init; }

    /// <summary>
    /// Background work has no address, so it passes no test for one. Its data crosses no client's network, so its
    /// transport counts as secure.
    /// </summary>
    public static Requester Worker(Principal principal) =>
        new(principal, new ClientOrigin(Address: null, IsSecure: true, IsForwarded: false));
}
