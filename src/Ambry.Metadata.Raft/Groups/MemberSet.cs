using System.Collections.Immutable;
using System.Net;
using Ambry.Log;
using Ambry.Metadata.Codec;
using Ambry.Protocol;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.Membership;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// A group's membership, for the consensus library and in encoded form; docs/formats.md, "Metadata: Raft". Immutable.
/// Endpoints are built from host and port only, so equal names give equal endpoints.
/// </summary>
internal sealed class MemberSet : IClusterConfiguration<EndPoint>
{
    private const byte Version = 1;
    private const int MembersMax = 64;
    private const int PortMax = ushort.MaxValue;

    private readonly ImmutableHashSet<EndPoint> _ends;
    private readonly byte[] _encoded;

    public MemberSet(IEnumerable<DataNodeId> nodes)
    {
        Nodes = [.. nodes.Distinct().OrderBy(n => n.Host, StringComparer.Ordinal).ThenBy(n => n.Port)];
        _ends = ImmutableHashSet.CreateRange(Nodes.Select(EndOf));
        var writer = new RecordWriter();
        writer.Byte(Version);
        Write(writer, Nodes);
        _encoded = writer.Finish();
    }

    public static MemberSet Empty { get; } = new([]);

    /// <summary>In the order of their names.</summary>
    public IReadOnlyList<DataNodeId> Nodes { get; }

    public ReadOnlyMemory<byte> Encoded => _encoded;

    public bool IsReusable => true;

    public long? Length => _encoded.Length;

    IReadOnlySet<EndPoint> IClusterConfiguration<EndPoint>.Members => _ends;

    public static EndPoint EndOf(DataNodeId node) => new DnsEndPoint(node.Host, node.Port);

    public static DataNodeId NodeOf(EndPoint end) =>
        end is DnsEndPoint dns
            ? new DataNodeId(dns.Host, dns.Port)
            : throw new ArgumentException($"{end} is not the end point of a member.", nameof(end));

    public static void Write(RecordWriter writer, IReadOnlyList<DataNodeId> nodes)
    {
        writer.Count(nodes.Count, MembersMax);
        foreach (var node in nodes)
        {
            writer.Text(node.Host);
            writer.Number((ulong)node.Port);
        }
    }

    public static IReadOnlyList<DataNodeId> Read(ref RecordReader reader)
    {
        var nodes = new DataNodeId[reader.Count(MembersMax)];
        for (int i = 0; i < nodes.Length; i++)
        {
            nodes[i] = new DataNodeId(reader.Text(), (int)reader.NumberUpTo(PortMax));
        }

        return nodes;
    }

    /// <exception cref="CorruptRecordException">The bytes are not a set of members.</exception>
    public static MemberSet Decode(ReadOnlySpan<byte> source)
    {
        var reader = new RecordReader(source);
        reader.Version(Version);
        var nodes = Read(ref reader);
        return reader.AtEnd
            ? new MemberSet(nodes)
            : throw new CorruptRecordException("A configuration of a Raft group is not a list of members.");
    }

    /// <summary>Decodes one set and an optional second one.</summary>
    /// <exception cref="CorruptRecordException">The bytes are malformed.</exception>
    public static (MemberSet First, MemberSet? Second) DecodePair(ReadOnlySpan<byte> source, bool hasSecond)
    {
        var reader = new RecordReader(source);
        reader.Version(Version);
        var first = Read(ref reader);
        IReadOnlyList<DataNodeId>? second = null;
        if (hasSecond)
        {
            reader.Version(Version);
            second = Read(ref reader);
        }

        return reader.AtEnd
            ? (new MemberSet(first), second is null ? null : new MemberSet(second))
            : throw new CorruptRecordException("The members of a Raft group are not lists of members.");
    }

    IClusterConfiguration<EndPoint> IClusterConfiguration<EndPoint>.Add(EndPoint address) =>
        _ends.Contains(address) ? this : new MemberSet([.. Nodes, NodeOf(address)]);

    IClusterConfiguration<EndPoint> IClusterConfiguration<EndPoint>.Remove(EndPoint address) =>
        _ends.Contains(address) ? new MemberSet(Nodes.Where(n => n != NodeOf(address))) : this;

    bool IDataTransferObject.TryGetMemory(out ReadOnlyMemory<byte> memory)
    {
        memory = _encoded;
        return true;
    }

    ValueTask IDataTransferObject.WriteToAsync<TWriter>(TWriter writer, CancellationToken token) =>
        writer.WriteAsync(_encoded, null, token);
}
