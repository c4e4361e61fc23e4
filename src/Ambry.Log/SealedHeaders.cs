namespace Ambry.Log;

/// <summary>
/// Copies of the headers of sealed segments. A log that opens with them does not touch those segments, and its owner
/// calls <see cref="IAppendLog.CheckSealedAsync"/> for each one later. Immutable.
/// </summary>
public sealed class SealedHeaders
{
    private readonly Dictionary<uint, SegmentHeader> _headers;

    internal SealedHeaders(IEnumerable<SegmentHeader> headers)
    {
        _headers = headers.DistinctBy(header => header.Number).ToDictionary(header => header.Number);
    }

    public static SealedHeaders None { get; } = new([]);

    public IReadOnlyCollection<uint> Numbers => _headers.Keys;

    /// <summary>Leaves out a damaged header, which the log then reads from its segment.</summary>
    public static SealedHeaders Decode(ReadOnlySpan<byte> bytes)
    {
        List<SegmentHeader> headers = [];
        for (; bytes.Length >= SegmentHeader.Bytes; bytes = bytes[SegmentHeader.Bytes..])
        {
            if (SegmentHeader.TryRead(bytes, out SegmentHeader header))
            {
                headers.Add(header);
            }
        }

        return new SealedHeaders(headers);
    }

    public bool Contains(uint segment) => _headers.ContainsKey(segment);

    public byte[] Encode()
    {
        var bytes = new byte[_headers.Count * SegmentHeader.Bytes];
        foreach ((int at, SegmentHeader header) in _headers.Values.Index())
        {
            header.Write(bytes.AsSpan(at * SegmentHeader.Bytes));
        }

        return bytes;
    }

    internal bool TryGet(uint segment, out SegmentHeader header) => _headers.TryGetValue(segment, out header);
}
