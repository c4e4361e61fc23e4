using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>The kinds of Raft log entries. The values are stored, so they never change.</summary>
internal static class RaftLogKinds
{
    public const byte Batch = 0;
    public const byte Configuration = 1;
    public const byte Nothing = 2;
}

/// <summary>An entry of the Raft log, or a reference to a snapshot, as the consensus library reads it.</summary>
internal readonly struct RaftLogItem(long term, byte kind, bool isSnapshot, ReadOnlyMemory<byte> payload)
    : IRaftLogEntry
{
    public long Term => term;

    public bool IsConfiguration => kind == RaftLogKinds.Configuration;

    public bool IsSnapshot => isSnapshot;

    public int? CommandId => null;

    public bool IsReusable => true;

    public long? Length => payload.Length;

    public bool TryGetMemory(out ReadOnlyMemory<byte> memory)
    {
        memory = payload;
        return true;
    }

    public ValueTask WriteToAsync<TWriter>(TWriter writer, CancellationToken token)
        where TWriter : IAsyncBinaryWriter =>
        writer.WriteAsync(payload, null, token);
}

/// <summary>
/// A proposed batch. Tracks whether it may have reached the log; only otherwise is it certain to have no effect.
/// </summary>
internal sealed class RaftProposal(long term, ReadOnlyMemory<byte> payload) : IRaftLogEntry
{
    public long Term => term;

    /// <summary>Set before the append, and cleared if the log reports that it wrote nothing.</summary>
    public bool MayBeAppended { get; set; }

    public bool IsReusable => true;

    public long? Length => payload.Length;

    public ReadOnlyMemory<byte> Payload => payload;

    public bool TryGetMemory(out ReadOnlyMemory<byte> memory)
    {
        memory = payload;
        return true;
    }

    public ValueTask WriteToAsync<TWriter>(TWriter writer, CancellationToken token)
        where TWriter : IAsyncBinaryWriter =>
        writer.WriteAsync(payload, null, token);
}
