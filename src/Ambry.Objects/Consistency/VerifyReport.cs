using Ambry.Protocol;

namespace Ambry.Objects.Consistency;

/// <summary>What a verification compares, and how fast.</summary>
public sealed class VerifyOptions
{
    /// <summary>Reads every byte, which checks it against its checksums; else only what is said of it.</summary>
    public bool ReadsContent { get; set; }

    /// <summary>One bucket; null for all.</summary>
    public string? Bucket { get; set; }

    /// <summary>Blobs asked for a second; 0 for as many as it goes.</summary>
    public double BlobsPerSecond { get; set; } = 500;

    /// <summary>Content read a second; 0 for as much as it goes.</summary>
    public double BytesPerSecond { get; set; } = 64L * 1024 * 1024;

    /// <summary>Faults that are listed; what is beyond is counted.</summary>
    public int FaultsMax { get; set; } = 1000;

    /// <exception cref="ArgumentOutOfRangeException">An option is out of its range.</exception>
    public void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfNegative(BlobsPerSecond);
        ArgumentOutOfRangeException.ThrowIfNegative(BytesPerSecond);
        ArgumentOutOfRangeException.ThrowIfNegative(FaultsMax);
    }
}

/// <summary>What is wrong with a name.</summary>
public enum MetadataFaultKind
{
    /// <summary>No replica has the blob, or it was deleted.</summary>
    BlobMissing,

    /// <summary>The blob is there, and something that it is made of is not.</summary>
    PartMissing,

    /// <summary>Name and blob, or a list and what it lists, disagree about the size.</summary>
    SizeDiffers,

    /// <summary>No replica has bytes that meet their checksums.</summary>
    Corrupt,

    /// <summary>A copy whose blob does not know of any copy: it may be deleted with its first name.</summary>
    HolderMissing,

    /// <summary>Too few replicas answered, or a shard did not: nothing is known.</summary>
    Unavailable,
}

/// <param name="UploadId">Of a part under way; else null.</param>
/// <param name="Version">Commit order of the version; 0 for a part.</param>
/// <param name="Blob">The blob that is meant: the name's, or one that it is made of.</param>
public sealed record MetadataFault(
    MetadataFaultKind Kind, string Bucket, ReadOnlyMemory<byte> Key, ulong Version, string? UploadId, BlobId Blob);

/// <param name="Names">Versions, with content.</param>
/// <param name="Bytes">As the names say.</param>
/// <param name="Copies">Names that share the blob of another one.</param>
/// <param name="Parts">Of uploads under way.</param>
/// <param name="IsComplete">It was listed to its end.</param>
public sealed record VerifiedBucket(
    string Name, long Names, long Bytes, long Copies, long Uploads, long Parts, long Faults, bool IsComplete);

/// <param name="FaultCount">Listed or not.</param>
public sealed record VerifyReport(
    IReadOnlyList<VerifiedBucket> Buckets,
    long BlobsAsked,
    long BytesRead,
    long FaultCount,
    IReadOnlyList<MetadataFault> Faults,
    bool IsComplete);
