using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>What the kind of a log entry says; stored, so the values never change.</summary>
internal static class RaftLogKinds
{
    public const byte Batch = 0;
    public const byte Configuration = 1;
    public const byte Nothing = 2;
}

/// <summary>An entry of the group's log, or a reference to a snapshot, as the consensus library reads it.</summary>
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
/// A batch on its way into the log. It tells whether it may have got there: only when not is it certain that it has no
/// effect.
/// </summary>
internal sealed class RaftProposal(long term, ReadOnlyMemory<byte> payload) : IRaftLogEntry
{
    public long Term => term;

    /// <summary>Set before the log is asked to take it, unset when the log says that it did not.</summary>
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
