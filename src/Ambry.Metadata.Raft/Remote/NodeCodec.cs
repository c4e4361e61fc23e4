using Ambry.Metadata.Codec;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>Encodes node ids in requests and responses. Pure.</summary>
internal static class NodeCodec
{
    private const int MaxHostBytes = 255;
    private const int MaxNodes = 256;

    public static void Write(RecordWriter writer, DataNodeId node)
    {
        ArgumentOutOfRangeException.ThrowIfZero(node.Host.Length, nameof(node));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(node.Host.Length, MaxHostBytes, nameof(node));
        ArgumentOutOfRangeException.ThrowIfLessThan(node.Port, 1, nameof(node));
        writer.Text(node.Host);
        writer.Count(node.Port, ushort.MaxValue);
    }

    public static DataNodeId Read(ref RecordReader reader)
    {
        string host = reader.Text();
        int port = reader.Count(ushort.MaxValue);
        if (host.Length is 0 or > MaxHostBytes || port == 0)
        {
            reader.Fail();
        }

        return new DataNodeId(host, port);
    }

    public static void WriteOptional(RecordWriter writer, DataNodeId? node)
    {
        writer.Bool(node is not null);
        if (node is { } present)
        {
            Write(writer, present);
        }
    }

    public static DataNodeId? ReadOptional(ref RecordReader reader) => reader.Bool() ? Read(ref reader) : null;

    public static void WriteMany(RecordWriter writer, IReadOnlyList<DataNodeId> nodes)
    {
        writer.Count(nodes.Count, MaxNodes);
        foreach (var node in nodes)
        {
            Write(writer, node);
        }
    }

    public static IReadOnlyList<DataNodeId> ReadMany(ref RecordReader reader)
    {
        int count = reader.Count(MaxNodes);
        var nodes = new List<DataNodeId>(Math.Min(count, 16));
        while (nodes.Count < count && !reader.Failed)
        {
            nodes.Add(Read(ref reader));
        }

        return nodes;
    }
}
