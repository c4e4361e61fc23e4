namespace Ambry.Gateway;

/// <summary>A connection feature of the listeners that admit local callers without a secret.</summary>
public interface ICallingSocket
{
    /// <summary>Returns why the other end may be a proxy; null if it is an ordinary program of this machine.</summary>
    Task<string?> FindProxyAsync();
}
