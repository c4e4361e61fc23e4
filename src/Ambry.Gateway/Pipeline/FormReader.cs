using System.Text;
using Ambry.S3.Errors;
using Ambry.S3.Forms;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Reads a multipart/form-data body: the size-limited fields, then the file as a stream. The file is not retained. One
/// reader at a time.
/// </summary>
internal sealed class FormReader
{
    // ASP.NET's limit; RFC 2046 allows 70.
    private const int BoundaryLengthMax = 128;

    // The end of the boundary's line, the empty line after the headers and the line end after the value, with dashes.
    private const int PartOverheadBytes = 10;

    // The file is streamed in blocks of this size.
    private const int BufferBytes = 16 * 1024;

    private static readonly UTF8Encoding StrictUtf8 =
        new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly MultipartReader _parts;
    private readonly int _boundaryBytes;
    private readonly List<KeyValuePair<string, string>> _fields = [];
    private readonly byte[] _value = new byte[PostForm.FieldsBytesMax + 1];
    private int _bytes;

    private FormReader(string boundary, Stream body)
    {
        _boundaryBytes = boundary.Length;
        _parts = new MultipartReader(boundary, body, BufferBytes) { HeadersLengthLimit = PostForm.FieldsBytesMax };
    }

    /// <summary>Reads up to the first byte of the file.</summary>
    /// <exception cref="S3Exception">The body is not a form, has no file, or has too much data before it.</exception>
    public static async Task<(PostForm Form, Stream File)> ReadAsync(
        string? contentType, Stream body, CancellationToken token)
    {
        if (!MediaTypeHeaderValue.TryParse(contentType, out var type)
            || !type.MediaType.Equals("multipart/form-data", StringComparison.OrdinalIgnoreCase))
        {
            throw FormErrors.NotMultipart();
        }

        var boundary = HeaderUtilities.RemoveQuotes(type.Boundary);
        return boundary.Length is > 0 and <= BoundaryLengthMax
            ? await new FormReader(boundary.ToString(), body).ReadFieldsAsync(token)
            : throw FormErrors.Malformed();
    }

    private async Task<(PostForm Form, Stream File)> ReadFieldsAsync(CancellationToken token)
    {
        while (await ReadPartAsync(token) is { } part)
        {
            var head = Head(part);
            if (IsFile(head))
            {
                return (new PostForm(_fields, FileName(head)), new FormFileStream(part.Body, CheckNoFileAsync));
            }

            _fields.Add(new(HeaderUtilities.RemoveQuotes(head.Name).ToString(), await ReadValueAsync(part, token)));
        }

        throw FormErrors.NoFile();
    }

    /// <summary>Skips fields after the file, as AWS does, but rejects a second file instead of dropping it.</summary>
    private async ValueTask CheckNoFileAsync(CancellationToken token)
    {
        if (await ReadPartAsync(token) is { } part && IsFile(Head(part)))
        {
            throw FormErrors.SeveralFiles();
        }
    }

    private async Task<MultipartSection?> ReadPartAsync(CancellationToken token)
    {
        try
        {
            return await _parts.ReadNextSectionAsync(token);
        }
        catch (Exception fault) when (IsMalformed(fault, token))
        {
            throw FormErrors.Malformed();
        }
    }

    private async Task<string> ReadValueAsync(MultipartSection part, CancellationToken token)
    {
        _bytes += _boundaryBytes + PartOverheadBytes;
        foreach (var header in part.Headers ?? [])
        {
            _bytes += header.Key.Length + header.Value.ToString().Length + ": \r\n".Length;
        }

        var length = 0;
        while (_bytes + length <= PostForm.FieldsBytesMax)
        {
            var read = await ReadAsync(part.Body, _value.AsMemory(length), token);
            if (read == 0)
            {
                _bytes += length;
                return Text(_value.AsSpan(0, length));
            }

            length += read;
        }

        throw FormErrors.FieldsTooLong();
    }

    internal static async ValueTask<int> ReadAsync(Stream part, Memory<byte> buffer, CancellationToken token)
    {
        try
        {
            return await part.ReadAsync(buffer, token);
        }
        catch (Exception fault) when (IsMalformed(fault, token))
        {
            throw FormErrors.Malformed();
        }
    }

    /// <summary>
    /// The multipart reader throws exactly these two types; connection errors are subclasses of them.
    /// </summary>
    private static bool IsMalformed(Exception fault, CancellationToken token) =>
        (fault.GetType() == typeof(IOException) || fault is InvalidDataException) && !token.IsCancellationRequested;

    /// <summary>
    /// Every valid part has this header. A body truncated right after a boundary yields a part without it.
    /// </summary>
    private static ContentDispositionHeaderValue Head(MultipartSection part) =>
        ContentDispositionHeaderValue.TryParse(part.ContentDisposition, out var head)
            ? head
            : throw FormErrors.Malformed();

    /// <summary>Only the field name identifies the file: some clients give every field a file name.</summary>
    private static bool IsFile(ContentDispositionHeaderValue head) =>
        head.DispositionType.Equals("form-data", StringComparison.OrdinalIgnoreCase)
        && HeaderUtilities.RemoveQuotes(head.Name).Equals(PostForm.FileField, StringComparison.OrdinalIgnoreCase);

    private static string? FileName(ContentDispositionHeaderValue head) =>
        head.FileName is { HasValue: true } name ? HeaderUtilities.RemoveQuotes(name).ToString() : null;

    private static string Text(ReadOnlySpan<byte> value)
    {
        try
        {
            return StrictUtf8.GetString(value);
        }
        catch (DecoderFallbackException)
        {
            throw FormErrors.Malformed();
        }
    }
}
