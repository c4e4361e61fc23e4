using System.Buffers.Text;
using System.Globalization;
using System.IO.Compression;
using System.Text;
using System.Text.Unicode;
using Ambry.Protocol;
using Ambry.S3.Errors;
using Ambry.S3.Payload;

namespace Ambry.Gateway.Archives;

/// <param name="Attributes">The records of its PAX header.</param>
internal sealed record TarEntry(string Name, bool IsFolder, long SizeBytes, Dictionary<string, string> Attributes);

/// <summary>
/// Reads the files and folders of a tar archive in the formats ustar, PAX and GNU. As a stream it is the content of the
/// last entry. Unlike .NET's reader it bounds the extended headers. A defect is an S3Exception. One reader at a time.
/// </summary>
internal sealed class TarReader(Stream input) : ForwardStream
{
    private const int BlockBytes = 512;
    private const int ExtendedBytesMax = 16 * 1024;

    private readonly byte[] _buffer = new byte[ExtendedBytesMax];
    private long _totalBytes;
    private long _leftBytes;

    /// <summary>Returns null once the whole input is read, and so has passed the checks of its compression.</summary>
    public async Task<TarEntry?> ReadEntryAsync(CancellationToken token)
    {
        Dictionary<string, string> attributes = [];
        while (await TryReadHeaderAsync(token))
        {
            char type = (char)_buffer[156];
            if (type is 'x' or 'L' or 'K' or 'g')
            {
                await ReadExtensionAsync(type, attributes, token);
                continue;
            }

            ArchiveInput.Require(
                type is '\0' or (>= '0' and <= '7')
                    && !attributes.Keys.Any(key => key.StartsWith("GNU.sparse.", StringComparison.Ordinal)),
                "it has a sparse file or an entry of an unknown type");
            string name = attributes.GetValueOrDefault("path") ?? ParseName();
            ArchiveInput.Require(type != '1', "it has a hard link; create it with --hard-dereference");
            if (type is '\0' or '0' or '7' or '5')
            {
                BeginContent(type == '5' ? 0 : ParseSize(attributes));
                return new TarEntry(name, type == '5' || name.EndsWith('/'), _leftBytes, attributes);
            }

            // Symbolic links and devices have no content.
            attributes = [];
        }

        ArchiveInput.Require(attributes.Count == 0, "it ends early");
        return null;
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int count = (int)Math.Min(buffer.Length, _leftBytes);
        await input.FillAsync(buffer[..count], cancellationToken);
        _leftBytes -= count;
        return count;
    }

    private static string ParseText(ReadOnlySpan<byte> field)
    {
        if (field.IndexOf((byte)0) is >= 0 and var end)
        {
            field = field[..end];
        }

        return Utf8.IsValid(field) ? Encoding.UTF8.GetString(field) : throw ArchiveInput.Invalid("a name is not UTF-8");
    }

    private static long ParseOctal(ReadOnlySpan<byte> field)
    {
        long value = 0;
        foreach (byte digit in field.Trim(" \0"u8))
        {
            ArchiveInput.Require(digit - '0' is >= 0 and <= 7, "it is no tar file, plain or with gzip or S2");
            value = (value * 8) + digit - '0';
        }

        return value;
    }

    /// <summary>Each record is "LENGTH NAME=VALUE" and a line feed. Extended file attributes may be binary.</summary>
    private static void ParseRecords(ReadOnlySpan<byte> text, Dictionary<string, string> attributes)
    {
        while (!text.IsEmpty)
        {
            int equals = text.IndexOf((byte)'=');
            bool hasLength = Utf8Parser.TryParse(text, out int length, out int digits);
            ArchiveInput.Require(
                hasLength && digits < equals && equals + 1 < length && length <= text.Length, "a record is damaged");
            if (text[..equals].IndexOf(".xattr."u8) < 0)
            {
                attributes[ParseText(text[(digits + 1)..equals])] = ParseText(text[(equals + 1)..(length - 1)]);
            }

            text = text[length..];
        }
    }

    private async Task ReadExtensionAsync(char type, Dictionary<string, string> attributes, CancellationToken token)
    {
        BeginContent(ParseSize([]));
        ArchiveInput.Require(
            _leftBytes + attributes.Sum(pair => pair.Key.Length + pair.Value.Length) <= ExtendedBytesMax,
            "an entry has more than 16 KiB of attributes");
        int length = await ReadAsync(_buffer, token);
        if (type == 'L')
        {
            attributes["path"] = ParseText(_buffer.AsSpan(0, length));
        }
        else if (type == 'x')
        {
            ParseRecords(_buffer.AsSpan(0, length), attributes);
        }
    }

    /// <summary>Skips empty blocks. They end an archive, but minio-go writes none.</summary>
    private async Task<bool> TryReadHeaderAsync(CancellationToken token)
    {
        BeginContent(-_totalBytes & (BlockBytes - 1));
        while (_leftBytes > 0)
        {
            _ = await ReadAsync(_buffer, token);
        }

        // GZipStream takes a cut file for a whole one, so there only an empty block proves the end.
        bool mayEnd = input is not GZipStream;
        while (await input.TryFillAsync(_buffer.AsMemory(0, BlockBytes), token))
        {
            Count(BlockBytes);
            if (_buffer.AsSpan(0, BlockBytes).ContainsAnyExcept((byte)0))
            {
                long checksum = ParseOctal(_buffer.AsSpan(148, 8));
                _buffer.AsSpan(148, 8).Fill((byte)' ');
                ArchiveInput.Require(_buffer.Take(BlockBytes).Sum(one => one) == checksum, "a header is damaged");
                return true;
            }

            mayEnd = true;
        }

        ArchiveInput.Require(mayEnd, "it ends early");
        return false;
    }

    private string ParseName() => _buffer.AsSpan(257).StartsWith("ustar\0"u8) && _buffer[345] != 0
        ? $"{ParseText(_buffer.AsSpan(345, 155))}/{ParseText(_buffer.AsSpan(0, 100))}"
        : ParseText(_buffer.AsSpan(0, 100));

    private long ParseSize(Dictionary<string, string> attributes) =>
        !attributes.TryGetValue("size", out string? text) ? ParseOctal(_buffer.AsSpan(124, 12))
        : long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long size) ? size
        : throw ArchiveInput.Invalid("a record is damaged");

    private void BeginContent(long bytes)
    {
        Count(bytes);
        _leftBytes += bytes;
    }

    /// <summary>Compression must not lift the limit of one upload.</summary>
    private void Count(long bytes) => _totalBytes += bytes <= BodyRules.ObjectLengthMaxBytes - _totalBytes
        ? bytes
        : throw new S3Exception(S3Errors.EntityTooLarge, "An archive may have 5 GiB once it is decompressed.");
}
