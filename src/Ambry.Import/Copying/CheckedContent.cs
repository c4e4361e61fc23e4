using Ambry.Import.Sources;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Protocol;

namespace Ambry.Import.Copying;

/// <summary>
/// The content of a source's version. The read of its last bytes fails unless it ends at its size, fits its checksums
/// and is accepted. Decoded content must also fit its ETag. It owns the source's content. One reader.
/// </summary>
/// <param name="accepts">Decides on the check and the computed ETag.</param>
internal sealed class CheckedContent(
    SourceVersion version,
    SourceObject opened,
    Func<ContentCheck, string, bool> accepts,
    RateLimit? throttle,
    ImportMetrics metrics) : ForwardStream
{
    private readonly ContentDigests _digests = new(version, opened);
    private long _left = version.SizeBytes;

    /// <summary>Unknown until the end is read.</summary>
    public ContentCheck Check { get; private set; }

    /// <summary>Needs the end.</summary>
    public ContentDigest Digest => _digests.Stored;

    /// <summary>A throttled reader that takes no more at once is never silent for long, even beside others.</summary>
    private int StepBytes => throttle is null ? int.MaxValue : (int)Math.Clamp(throttle.PerSecond / 16, 1024, 4 << 20);

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (buffer.IsEmpty || Check != ContentCheck.Unknown)
        {
            return 0;
        }

        int wanted = (int)Math.Min(Math.Min(buffer.Length, StepBytes), _left);
        int count = wanted == 0 ? 0 : await ReadSourceAsync(buffer[..wanted], cancellationToken);
        _left -= count;
        if (_left > 0 ? count == 0 : await ReadSourceAsync(new byte[1], cancellationToken) > 0)
        {
            throw SourceException.Changed();
        }

        _digests.Append(buffer.Span[..count]);
        metrics.Read(count);
        if (throttle is not null)
        {
            await throttle.SpendAsync(count, cancellationToken);
        }

        if (_left == 0)
        {
            Check = Judge();
        }

        return count;
    }

    protected override void Dispose(bool disposing)
    {
        _digests.Dispose();
        opened.Content.Dispose();
        base.Dispose(disposing);
    }

    private ContentCheck Judge() => _digests.Judge() switch
    {
        ContentCheck.WrongChecksum => throw Contradict("its content differs from its checksum"),
        ContentCheck.WrongETag when opened.IsDecoded => throw Contradict(
            "its content on MinIO's drives differs from its ETag; import it from a running MinIO"),
        var check when accepts(check, _digests.Computed) => check,
        _ => throw SourceException.Damaged("its content differs from its ETag in every read"),
    };

    private SourceException Contradict(string cause)
    {
        opened.OnContradicted?.Invoke();
        return SourceException.Damaged(cause);
    }

    private async ValueTask<int> ReadSourceAsync(Memory<byte> buffer, CancellationToken token)
    {
        try
        {
            return await opened.Content.ReadAsync(buffer, token);
        }
        catch (IOException fault) when (fault is not SourceException)
        {
            throw SourceException.Refused(fault.Message.TrimEnd('.'));
        }
    }
}
