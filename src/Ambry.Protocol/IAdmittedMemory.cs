using System.Buffers;

namespace Ambry.Protocol;

/// <summary>The memory of a node's response, which counts against the node's limits until it is disposed.</summary>
public interface IAdmittedMemory : IMemoryOwner<byte>
{
    /// <summary>Ends the counting early, for a caller with a budget of its own. The memory stays valid.</summary>
    void EndAdmission();
}
