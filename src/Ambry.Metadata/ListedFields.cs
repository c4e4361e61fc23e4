using Ambry.Metadata.Codec;

namespace Ambry.Metadata;

/// <summary>The fields of a version that a listing shows. Texts are the stored bytes, meant as UTF-8.</summary>
public readonly ref struct ListedFields
{
    public long SizeBytes { get; internal init; }

    /// <summary>Without quotes.</summary>
    public ReadOnlySpan<byte> ETag { get; internal init; }

    public DateTimeOffset LastModified { get; internal init; }

    /// <summary>Empty when the version has no checksum.</summary>
    public ReadOnlySpan<byte> ChecksumAlgorithm { get; internal init; }

    public bool IsChecksumComposite { get; internal init; }

    /// <summary>The encoded pairs of <see cref="ObjectVersion.Headers"/>.</summary>
    internal ReadOnlySpan<byte> Headers { get; init; }

    /// <summary>The value of a stored header; empty when there is none.</summary>
    public ReadOnlySpan<byte> FindHeader(ReadOnlySpan<byte> name)
    {
        var reader = new RecordReader(Headers);
        for (int left = reader.Count(RecordLimits.Pairs); left > 0; left--)
        {
            bool isWanted = reader.Bytes(RecordLimits.TextBytes).SequenceEqual(name);
            ReadOnlySpan<byte> value = reader.Bytes(RecordLimits.TextBytes);
            if (isWanted)
            {
                return value;
            }
        }

        return default;
    }
}
