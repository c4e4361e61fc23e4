using System.Buffers;
using Ambry.Gateway.Encryption;
using Ambry.Identity.Kms;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Metadata.Codec;
using Ambry.Objects;
using Ambry.Objects.Encryption;
using Ambry.Router;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class EncryptedContentTests
{
    private const int Frame = ContentCipher.FrameBytes;
    private const int Stored = Frame + ContentCipher.TagBytes;

    private static readonly byte[] Key = new byte[32];

    private readonly Random _random = new(20);

    [Fact]
    public async Task Any_range_of_any_parts_reads_back_from_only_its_frames()
    {
        int[] sizes = [0, 1, Frame - 1, Frame, Frame + 1, 2 * Frame, 150_000];
        for (int round = 0; round < 60; round++)
        {
            byte[][] parts = [.. _random.GetItems(sizes, _random.Next(1, 5)).Select(Bytes)];
            byte[] plain = Join(parts);
            var (version, stored) = await EncryptAsync(parts);
            int offset = _random.Next(plain.Length);
            int length = _random.Next(plain.Length - offset + 1);

            stored.Length.ShouldBe((int)version.StoredBytes());
            (await ReadAsync(version, stored)).SequenceEqual(plain).ShouldBeTrue($"round {round}");
            (await ReadAsync(version, stored, offset, length)).SequenceEqual(plain[offset..(offset + length)])
                .ShouldBeTrue($"round {round}");
            EncryptedRange.Of(version, offset, length).StoredLength.ShouldBeLessThan(length + (2 * Stored) + 200);
        }

        sizes.ShouldAllBe(size => ContentCipher.PlainBytesOf(ContentCipher.StoredBytesOf(size)) == size);
    }

    [Fact]
    public async Task Every_flipped_byte_is_noticed()
    {
        var (version, stored) = await EncryptAsync(Bytes(100));
        for (int i = 0; i < stored.Length; i++)
        {
            byte[] changed = [.. stored];
            changed[i] ^= (byte)(1 << (i % 8));
            await ShouldFailAsync(version, changed);
        }
    }

    [Fact]
    public async Task Moved_swapped_replayed_and_truncated_frames_are_noticed()
    {
        byte[] part = Bytes(3 * Frame);
        var (version, stored) = await EncryptAsync(part, part);
        var (_, uploadedAgain) = await EncryptAsync(part, part);
        byte[] Frames(params int[] order) => Join(order.Select(i => stored[(i * Stored)..((i + 1) * Stored)]));

        uploadedAgain[..32].ShouldNotBe(stored[..32]);
        await ShouldFailAsync(version, uploadedAgain);
        await ShouldFailAsync(version, Frames(1, 0, 2, 3, 4, 5));
        await ShouldFailAsync(version, Frames(3, 4, 5, 0, 1, 2));
        await ShouldFailAsync(version, Frames(0, 1, 2, 3, 4));

        // A rebuild takes the size from the blob.
        await ShouldFailAsync(
            version with { SizeBytes = 2 * Frame, Parts = [version.Parts[0] with { SizeBytes = 2 * Frame }] },
            Frames(0, 1));
    }

    [Fact]
    public async Task The_stored_version_keeps_its_salts_and_has_a_field_number_that_older_releases_refuse()
    {
        var (version, _) = await EncryptAsync([1], [2]);
        version = version with { Parts = [version.Parts[0], version.Parts[1] with { Checksum = "AAAA" }] };

        byte[] encoded = VersionCodec.Encode(version);

        encoded[^5..].ShouldBe([1, 0, VersionFields.Encryption, 1, 9]);
        VersionCodec.TryDecode(encoded, out var decoded).ShouldBeTrue();
        decoded.Parts.ToArray().ShouldBe([.. version.Parts]);
        decoded.IsEncrypted().ShouldBeTrue();
    }

    /// <summary>The sample was computed separately, with the crypto module of Node.js.</summary>
    [Fact]
    public async Task The_format_stays_readable()
    {
        byte[] stored = Convert.FromHexString("3da05686f3b2d15ac7afd75504a4f54d7b2f923630");
        byte[] field = Convert.FromBase64String(
            "AQEABgAAYXdzL3MzYvVWoQcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHB5hzdz+W"
            + "mLCv+LvalrBodLcLDOJ7akpyenLGPKD/lTlWwngk+tfWSNGkujsTVDRoKA==");
        var envelope = Envelope.Of([new VersionField(VersionFields.Encryption, field)])!;
        var ring = KeyRing.Parse(new string('a', 64));
        byte[] master = KmsKeyStore.DeriveDefault(ring, ring.FirstId);

        KeyWrap.TryUnwrap(master, envelope.WrappedKey.AsSpan(4), envelope.EncodeHeader())
            .ShouldBe(Key);
        (await ReadAsync(VersionOf([new PartSummary(1, 5, null, "salt")]), stored)).ShouldBe("hello"u8.ToArray());
    }

    private static byte[] Join(IEnumerable<byte[]> parts) => [.. parts.SelectMany(part => part)];

    private static ObjectVersion VersionOf(List<PartSummary> parts) => ObjectVersion.Marker(
        new MarkerSeed(default, DateTimeOffset.UnixEpoch, "owner")) with
    {
        SizeBytes = parts.Sum(part => part.SizeBytes),
        Parts = parts,
        Fields = [new VersionField(VersionFields.Encryption, new byte[] { 9 })],
    };

    private byte[] Bytes(int count)
    {
        byte[] bytes = new byte[count];
        _random.NextBytes(bytes);
        return bytes;
    }

    private async Task ShouldFailAsync(ObjectVersion version, byte[] stored) =>
        await Should.ThrowAsync<InvalidDataException>(ReadAsync(version, stored));

    private async Task<(ObjectVersion Version, byte[] Stored)> EncryptAsync(params byte[][] parts)
    {
        var stored = new MemoryStream();
        List<PartSummary> summaries = [];
        foreach (byte[] part in parts)
        {
            var content = new ObjectContent(new MemoryStream(part), null, () => new("", [])).EncryptPart(Key);
            await content.Stream.CopyToAsync(stored, 1 << _random.Next(12, 19));
            summaries.Add(new PartSummary(1, part.Length, null, EncryptedContent.SaltOf(content.Digest().Checksums)));
        }

        return (VersionOf(summaries), stored.ToArray());
    }

    private async Task<byte[]> ReadAsync(ObjectVersion version, byte[] stored, int offset = 0, int? length = null)
    {
        var range = EncryptedRange.Of(version, offset, length ?? version.SizeBytes);
        byte[] frames = [.. stored.Skip((int)range.First.StoredOffset).Take((int)range.StoredLength)];
        await using var reader = new DecryptingReader(new UnevenReader(frames, _random), range, Key);
        var plain = new ArrayBufferWriter<byte>();
        while (await reader.ReadAsync(_random.Next(4 * Frame), default) is { IsEmpty: false } block)
        {
            int taken = Math.Min(block.Length, _random.Next(1, 2 * Frame));
            plain.Write(block.Span[..taken]);
            reader.TryOffer(taken).ShouldBeTrue();
            int bytesMax = _random.Next(4 * Frame);
            (await reader.DecryptIntoAsync(plain, bytesMax, default)).ShouldBeLessThanOrEqualTo(bytesMax);
        }

        return plain.WrittenSpan.ToArray();
    }

    /// <summary>Returns blocks of any size, and wipes a block as soon as its reader may not use it.</summary>
    private sealed class UnevenReader(byte[] bytes, Random random) : IBlobReader
    {
        private byte[] _block = [];
        private int _at;

        public ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token)
        {
            Array.Clear(_block);
            _block = bytes[_at..Math.Min(bytes.Length, _at + random.Next(1, 2 << random.Next(19)))];
            _at += _block.Length;
            return new(_block);
        }

        public bool TryOffer(int consumedBytes)
        {
            Array.Clear(_block);
            _at -= _block.Length - consumedBytes;
            return true;
        }

        public ValueTask DisposeAsync() => default;
    }
}
