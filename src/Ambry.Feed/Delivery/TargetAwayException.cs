namespace Ambry.Feed.Delivery;

/// <summary>The target cannot be reached or asks for a pause, so the failure does not concern an item.</summary>
internal sealed class TargetAwayException(Exception cause) : IOException(TargetRetries.Describe(cause))
{
    /// <summary>A handler reports its connect limit as a cancellation around a timeout.</summary>
    public static bool IsShownBy(Exception? fault) => fault switch
    {
        null => false,
        TargetAwayException or OperationCanceledException { InnerException: TimeoutException } => true,
        HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
                or HttpRequestError.SecureConnectionError or HttpRequestError.ProxyTunnelError,
        } => true,
        _ => IsShownBy(fault.InnerException),
    };
}
