using Ambry.Coding;
using Ambry.Import.Sources;
using Ambry.Protocol;

namespace Ambry.Import.Drives;

/// <summary>
/// The content of a version, from an offset to its end. It verifies each fragment of each block, and replaces a missing
/// or damaged one from parity. It holds one block and the files of one part. One reader.
/// </summary>
internal sealed class FragmentReader(StoredVersion version, long offset) : ForwardStream
{
    private static readonly byte[] HashKey =
        Convert.FromHexString("4BE734FA8E238ACD263E83E6BB968552040F935DA39F441497E09D1322DE36A0");

    // Data comes before parity. A checksum does not cover the fragment's number, so a disputed one comes last.
    private readonly (KeyFile File, XlVersion Record)[] _copies =
    [
        .. version.Copies.GroupBy(copy => copy.Record.Fragment).OrderBy(same => (same.Count(), same.Key))
            .SelectMany(same => same),
    ];

    private readonly XlVersion _record = version.Record;
    private readonly Dictionary<KeyFile, (Stream File, long Start)> _open = [];

    // The data fragments of a block, and then as many places for parity.
    private byte[] _buffer = [];
    private ReadOnlyMemory<byte> _unread;
    private int _part;
    private long _offset = offset;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_unread.IsEmpty && FindPart())
        {
            _unread = await Task.Run(ReadBlock, cancellationToken);
        }

        int count = Math.Min(buffer.Length, _unread.Length);
        _unread[..count].CopyTo(buffer);
        _unread = _unread[count..];
        return count;
    }

    /// <summary>Blocks. The result is valid until the next call, and empty at the end.</summary>
    public ReadOnlyMemory<byte> ReadBlock()
    {
        if (!FindPart())
        {
            return default;
        }

        (long block, long skipped) = Math.DivRem(_offset, _record.BlockBytes);
        int length = (int)Math.Min(_record.BlockBytes, _record.Parts[_part].Bytes - (block * _record.BlockBytes));
        int each = FragmentBytesOf(length);
        List<FragmentBytes> read = ReadFragments(block, each);
        foreach (int lost in Enumerable.Range(0, _record.DataCount).Except(read.Select(one => one.Number)))
        {
            Interpolation.Decode(read, lost, _buffer.AsMemory(lost * each, each));
        }

        _offset += length - skipped;
        return _buffer.AsMemory((int)skipped..length);
    }

    /// <summary>Throws as a read would if too few drives have a part at its full length. Blocks.</summary>
    public void RequireFiles()
    {
        foreach ((long number, long bytes) in _record.Parts.Where(part => part.Bytes > 0))
        {
            if (_copies.Where(copy => Has(copy.File, copy.Record, number, bytes)).Take(_record.DataCount).Count()
                < _record.DataCount)
            {
                throw SourceException.Shown(SourceFault.Damaged, "its content is missing or damaged on MinIO's drives");
            }
        }

        bool Has(KeyFile file, XlVersion own, long number, long bytes)
        {
            try
            {
                file.OpenPart(own, number, StoredBytesOf(bytes)).Dispose();
                return true;
            }
            catch (Exception fault) when (Drive.IsFault(fault))
            {
                return false;
            }
        }
    }

    protected override void Dispose(bool disposing)
    {
        CloseFiles();
        base.Dispose(disposing);
    }

    private bool FindPart()
    {
        while (_part < _record.Parts.Count && _offset >= _record.Parts[_part].Bytes)
        {
            _offset -= _record.Parts[_part++].Bytes;
            CloseFiles();
        }

        return _part < _record.Parts.Count;
    }

    private int FragmentBytesOf(long blockBytes) => (int)((blockBytes + _record.DataCount - 1) / _record.DataCount);

    /// <summary>The length that so many bytes from the start of a part have on one drive.</summary>
    private long StoredBytesOf(long bytes)
    {
        (long blocks, long rest) = Math.DivRem(bytes, _record.BlockBytes);
        return (blocks * (HighwayHash.Bytes + FragmentBytesOf(_record.BlockBytes)))
            + (rest == 0 ? 0 : HighwayHash.Bytes + FragmentBytesOf(rest));
    }

    private List<FragmentBytes> ReadFragments(long block, int each)
    {
        int needed = _record.DataCount;
        int places = version.Copies.Any(copy => copy.Record.Fragment >= needed) ? 2 * needed : needed;
        if (_buffer.Length < places * each)
        {
            _buffer = new byte[places * each];
        }

        List<FragmentBytes> read = [];
        foreach ((KeyFile file, XlVersion own) in _copies)
        {
            var target = _buffer.AsMemory((own.Fragment < needed ? own.Fragment : needed + read.Count) * each, each);
            if (!read.Exists(one => one.Number == own.Fragment) && TryRead(file, own, block, target.Span))
            {
                read.Add(new FragmentBytes(own.Fragment, target));
            }

            if (read.Count == needed)
            {
                return read;
            }
        }

        throw SourceException.Shown(SourceFault.Damaged, "its content is missing or damaged on MinIO's drives");
    }

    private bool TryRead(KeyFile file, XlVersion own, long block, Span<byte> target)
    {
        Span<byte> hash = stackalloc byte[HighwayHash.Bytes];
        try
        {
            if (!_open.TryGetValue(file, out var part))
            {
                (long number, long bytes) = _record.Parts[_part];
                Stream opened = file.OpenPart(own, number, StoredBytesOf(bytes));
                _open[file] = part = (opened, opened.Position);
            }

            part.File.Position = part.Start + StoredBytesOf(block * _record.BlockBytes);
            part.File.ReadExactly(hash);
            part.File.ReadExactly(target);
            return hash.SequenceEqual(HighwayHash.Compute(HashKey, target));
        }
        catch (Exception fault) when (Drive.IsFault(fault))
        {
            return false;
        }
    }

    private void CloseFiles()
    {
        foreach ((Stream file, _) in _open.Values)
        {
            file.Dispose();
        }

        _open.Clear();
    }
}
