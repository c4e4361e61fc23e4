using Ambry.S3.Auth;
using Ambry.S3.Errors;
using Ambry.S3.Requests;

namespace Ambry.S3.Payload;

/// <summary>
/// A request body without its framing, verified as it is read: length, chunk and trailer signatures, payload hash,
/// Content-MD5 and checksum. The bytes are unverified until a read returns 0, so callers must not commit them earlier;
/// <see cref="Digest"/> is available only then. A failed check throws, also on every later read. Forward only,
/// asynchronous only, one reader at a time. Does not own the inner stream.
/// </summary>
public sealed class S3BodyStream : Stream
{
    /// <summary>An upload that never has to wait gives its thread to other requests after this many bytes.</summary>
    private const int TurnBytes = 512 * 1024;

    /// <summary>
    /// A large body is hashed in pieces of at least this size. TLS yields one record of 16 KiB at a time, which is too
    /// short for the MD5 lanes.
    /// </summary>
    internal const int PieceBytes = 128 * 1024;

    private readonly BodyHead _head;
    private readonly BodyRules _rules;
    private readonly BodyReader _reader;
    private readonly BodyHashes _hashes;
    private long _lengthBytes;
    private BodyDigest? _digest;
    private S3Exception? _failure;

    private S3BodyStream(BodyHead head, BodyRules rules, BodyReader reader)
    {
        _head = head;
        _rules = rules;
        _reader = reader;
        _hashes = new BodyHashes(head, rules);
    }

    /// <summary>The declared length without framing; null when the client declared none.</summary>
    public long? AnnouncedLengthBytes => _head.LengthBytes;

    /// <summary>The computed digests.</summary>
    /// <exception cref="InvalidOperationException">The body was not read to its end, or failed a check.</exception>
    public BodyDigest Digest => _digest
        ?? throw new InvalidOperationException("A body has no digest before the read that returns 0.");

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => _lengthBytes;
        set => throw new NotSupportedException();
    }

    /// <summary>Validates the headers. Reads no body bytes, so 100-continue is not sent yet.</summary>
    /// <param name="inner">The incoming body, without HTTP transfer coding.</param>
    /// <exception cref="S3Exception">The body's headers are missing or malformed, or declare too large a
    /// body.</exception>
    public static S3BodyStream Create(
        S3Request request, S3Authentication authentication, Stream inner, BodyRules rules)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(authentication);
        ArgumentNullException.ThrowIfNull(inner);
        ArgumentNullException.ThrowIfNull(rules);
        var head = BodyHead.Read(request, authentication, rules);
        BodyReader reader = authentication.PayloadKind is PayloadKind.SignedHash or PayloadKind.Unsigned
            ? new PlainBodyReader(inner, head.LengthBytes)
            : new AwsChunkedReader(inner, head, authentication);
        return new S3BodyStream(head, rules, reader);
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_failure is not null)
        {
            throw _failure;
        }

        if (buffer.IsEmpty || _digest is not null)
        {
            return 0;
        }

        try
        {
            var wanted = _head.LengthBytes is > PieceBytes and long length
                ? Math.Min(Math.Min(buffer.Length, PieceBytes), length - _lengthBytes)
                : 0;
            var (read, more) = (0, 0);
            do
            {
                // A body that ends before its declared length throws here.
                more = await _reader.ReadAsync(buffer[read..], cancellationToken);
                read += more;
                _lengthBytes += more;
            }
            while (more > 0 && read < wanted);

            await AcceptAsync(buffer[..read]);
            if (_lengthBytes % TurnBytes < read)
            {
                await Task.Yield();
            }

            return read;
        }
        catch (S3Exception failure)
        {
            _failure = failure;
            throw;
        }
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _reader.Dispose();
            _hashes.Dispose();
        }

        base.Dispose(disposing);
    }

    private ValueTask AcceptAsync(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            _digest = _lengthBytes >= _rules.LengthMinBytes
                ? _hashes.Finish(_lengthBytes, _reader.TrailingChecksum)
                : throw BodyErrors.TooLittle(_rules, _lengthBytes);
            return default;
        }

        if (_lengthBytes > _rules.LengthMaxBytes)
        {
            throw BodyErrors.TooMuch(_rules, _lengthBytes);
        }

        return _hashes.AppendAsync(bytes);
    }
}
