namespace Ambry.Protocol;

/// <summary>An optional part of an <see cref="IPeerClient"/> that reaches some nodes without the network.</summary>
public interface IInProcessNodes
{
    /// <summary>Whether calls to a node stay in this process while others cross the network.</summary>
    bool IsInProcess(DataNodeId node);
}
