using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Losses;

/// <summary>What the replicas themselves say of their blobs. Thread safe.</summary>
public interface IReplicaSurvey
{
    /// <summary>The blobs of which a replica was last known to have a damaged copy.</summary>
    IReadOnlySet<BlobId> Damaged { get; }

    /// <summary>Returns a census without partitions.</summary>
    BlobCensus CreateCensus();

    /// <summary>Asks every replica of each blob. A read asks only a quorum, which is no proof of a loss.</summary>
    Task<ContentState[]> JudgeAsync(IReadOnlyList<BlobId> blobs, CancellationToken token);
}

/// <summary>The state of a blob, or of all content of a key.</summary>
public enum ContentState
{
    /// <summary>A replica that may have it gave no answer.</summary>
    Unknown,

    Readable,

    /// <summary>Every replica has answered, and too few have an intact copy or fragment.</summary>
    Lost,

    /// <summary>The key no longer refers to it.</summary>
    Released,
}
