using System.Security.Cryptography;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Import.Copying;

/// <summary>
/// The content of a source's version. It computes S3's ETag, and the read of its end fails unless the length is right
/// and the ETag is accepted. It does not own the source. One reader.
/// </summary>
/// <param name="parts">Empty for an object of one piece.</param>
/// <param name="accepts">Decides on the computed ETag.</param>
internal sealed class CheckedContent(
    Stream source,
    long sizeBytes,
    IReadOnlyList<PartSummary> parts,
    Func<string, bool> accepts,
    Throttle? throttle,
    ImportMetrics metrics) : ForwardStream
{
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
    private readonly List<byte> _digests = [];
    private long _read;
    private long _partEnd = parts.Count > 0 ? parts[0].SizeBytes : sizeBytes;

    /// <summary>Null until the end is read.</summary>
    public string? ETag { get; private set; }

    public bool IsRejected { get; private set; }

    private int EndedParts => _digests.Count / MD5.HashSizeInBytes;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (buffer.IsEmpty || ETag is not null)
        {
            return 0;
        }

        int wanted = (int)Math.Min(Math.Min(buffer.Length, throttle?.StepBytes ?? int.MaxValue), sizeBytes - _read);
        int count = wanted == 0 ? 0 : await ReadSourceAsync(buffer[..wanted], cancellationToken);
        Hash(buffer.Span[..count]);
        metrics.Read(count);
        await (throttle?.SpendAsync(count, cancellationToken) ?? Task.CompletedTask);
        if (_read == sizeBytes)
        {
            byte[] digests = [.. _digests];
            ETag = parts.Count == 0
                ? Convert.ToHexStringLower(digests)
                : $"{Convert.ToHexStringLower(MD5.HashData(digests))}-{parts.Count}";
            IsRejected = !accepts(ETag);
        }

        return IsRejected ? throw SourceException.Refused("its content differs from its ETag in every read") : count;
    }

    protected override void Dispose(bool disposing)
    {
        _hash.Dispose();
        base.Dispose(disposing);
    }

    private async ValueTask<int> ReadSourceAsync(Memory<byte> buffer, CancellationToken token)
    {
        try
        {
            return await source.ReadAsync(buffer, token) is > 0 and var count ? count : throw SourceException.Changed();
        }
        catch (IOException fault) when (fault is not SourceException)
        {
            throw SourceException.Refused(fault.Message.TrimEnd('.'));
        }
    }

    private void Hash(ReadOnlySpan<byte> bytes)
    {
        while (EndedParts < Math.Max(parts.Count, 1))
        {
            int count = (int)Math.Min(bytes.Length, _partEnd - _read);
            _hash.AppendData(bytes[..count]);
            bytes = bytes[count..];
            _read += count;
            if (_read < _partEnd)
            {
                return;
            }

            _digests.AddRange(_hash.GetHashAndReset());
            _partEnd += EndedParts < parts.Count ? parts[EndedParts].SizeBytes : 0;
        }
    }
}
