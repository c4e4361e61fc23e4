using Ambry.Access;

namespace Ambry.Gateway;

/// <summary>
/// An optional connection feature provided by the listener. At the connection limit, unauthenticated connections are
/// closed first.
/// </summary>
public interface IClientConnection
{
    /// <summary>Marks the connection as authenticated. Cheap after the first call.</summary>
    void Trust();

    /// <summary>The same within the caller's share of the connections.</summary>
    void Trust(Principal who) => Trust();
}
