using Ambry.Objects.Losses;
using Ambry.Protocol;

namespace Ambry.Objects.Consistency;

/// <summary>The scope and rate of a verification.</summary>
public sealed class VerifyOptions
{
    /// <summary>Reads all content and so verifies its checksums. Otherwise only properties are checked.</summary>
    public bool ReadsContent { get; set; }

    /// <summary>One bucket; null for all.</summary>
    public string? Bucket { get; set; }

    /// <summary>Skips the buckets up to this name in ordinal order, which an earlier run has verified.</summary>
    public string? After { get; set; }

    /// <summary>Receives the report so far after each bucket. The report is valid only during the call.</summary>
    public Func<VerifyReport, ValueTask>? Checkpoint { get; set; }

    /// <summary>Blobs requested per second; 0 for no limit.</summary>
    public double BlobsPerSecond { get; set; } = 500;

    /// <summary>Bytes read per second; 0 for no limit.</summary>
    public double BytesPerSecond { get; set; } = 64L * 1024 * 1024;

    /// <summary>How many faults are listed. The rest are only counted.</summary>
    public int FaultsMax { get; set; } = 1000;

    /// <summary>Receives each page of versions, and then the parts of all uploads of the bucket.</summary>
    public Func<VerifiedPage, ValueTask>? OnPage { get; set; }

    /// <summary>Skips all that an earlier run has verified up to this end of a page.</summary>
    internal VerifyPosition? From { get; set; }

    /// <summary>Spares requests. A run with it looks only for lost content, not at sizes or references.</summary>
    internal Func<BlobId, BlobHint>? Hint { get; set; }

    internal int KeysAtOnce { get; set; } = 1;

    /// <exception cref="ArgumentOutOfRangeException">An option is out of its range.</exception>
    public void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfNegative(BlobsPerSecond);
        ArgumentOutOfRangeException.ThrowIfNegative(BytesPerSecond);
        ArgumentOutOfRangeException.ThrowIfNegative(FaultsMax);
    }
}

/// <summary>The last version that was verified; with a null or empty key, the end of the bucket.</summary>
public sealed record VerifyPosition(string Bucket, byte[]? Key, ulong? Number);

/// <param name="Keys">The versions or parts on the page.</param>
/// <param name="Suspects">Those of them whose content could not be found or read.</param>
public sealed record VerifiedPage(VerifyPosition End, int Keys, IReadOnlyList<LostKey> Suspects);

/// <summary>The kind of fault found for a key.</summary>
public enum MetadataFaultKind
{
    /// <summary>No replica has the blob, or it was deleted.</summary>
    BlobMissing,

    /// <summary>The blob exists, but one of its parts or chunks does not.</summary>
    PartMissing,

    /// <summary>A blob's size differs from that in its object version or list.</summary>
    SizeDiffers,

    /// <summary>No replica has bytes that match their checksums.</summary>
    Corrupt,

    /// <summary>A copy's blob has no reference set, so it may be deleted with its owning key.</summary>
    HolderMissing,

    /// <summary>Too few replicas responded, or a shard was unavailable. The state is unknown.</summary>
    Unavailable,
}

/// <param name="UploadId">The upload, for a part of an upload in progress; else null.</param>
/// <param name="Version">Commit order of the version; 0 for a part.</param>
/// <param name="Blob">The affected blob: the key's own, or one that it lists.</param>
public sealed record MetadataFault(
    MetadataFaultKind Kind, string Bucket, ReadOnlyMemory<byte> Key, ulong Version, string? UploadId, BlobId Blob);

/// <param name="Names">The versions that have content.</param>
/// <param name="Bytes">Their size according to the metadata store.</param>
/// <param name="Copies">The versions that share another key's blob.</param>
/// <param name="Parts">The parts of uploads in progress.</param>
/// <param name="IsComplete">The bucket was listed to its end.</param>
public sealed record VerifiedBucket(
    string Name, long Names, long Bytes, long Copies, long Uploads, long Parts, long Faults, bool IsComplete);

/// <param name="FaultCount">All faults, including unlisted ones.</param>
public sealed record VerifyReport(
    IReadOnlyList<VerifiedBucket> Buckets,
    long BlobsAsked,
    long BytesRead,
    long FaultCount,
    IReadOnlyList<MetadataFault> Faults,
    bool IsComplete);
