using Ambry.Metadata;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects;

/// <summary>
/// Gives a blob a second key: first the reference, then the key. A crash in between leaves a reference that
/// <see cref="Consistency.ReferenceScan"/> releases a day later, so the key must be committed before that. Thread safe.
/// </summary>
internal sealed class SharedBlobs(IMetadataStore metadata, ObjectClock clock, ILogger logger)
{
    /// <summary>
    /// How often a copy starts over because its source changed under it, before the client must retry. A source
    /// that is overwritten eight times during one look-up is a race the client should know of.
    /// </summary>
    public const int CopyAttempts = 8;

    /// <summary>Commits the key for a new reference, and releases the reference if the commit is refused.</summary>
    public async ValueTask<ObjectResult> CommitSharedAsync(Sharing sharing, Func<ValueTask<ObjectResult>> name)
    {
        if (IsLate(sharing))
        {
            await ReleaseAsync(sharing.Release);
            return new ObjectResult(MetadataError.Unavailable, null);
        }

        var result = await name();
        if (result.Error.HadNoEffect())
        {
            await ReleaseAsync(sharing.Release);
        }
        else if (IsLate(sharing) && !await TryAddAgainAsync(sharing))
        {
            // The content may be gone, so the client must write again.
            return new ObjectResult(MetadataError.Unavailable, null);
        }

        return result;
    }

    public async ValueTask ReleaseAsync(ReferenceRelease release)
    {
        var released = await metadata.ReleaseReferenceAsync(release, CancellationToken.None);
        if (released != MetadataError.None)
        {
            Log.ReferenceLeaked(logger, release.Blob, released);
        }
    }

    private bool IsLate(Sharing sharing) =>
        SharingId.MadeAt(sharing.Release.ReferenceId) is { } madeAt && clock.Now() - madeAt > SharingId.CommitWithin;

    /// <summary>
    /// Adds the reference again. The process paused between the deadline check and the commit, so a scan may have
    /// released it.
    /// </summary>
    private async ValueTask<bool> TryAddAgainAsync(Sharing sharing)
    {
        var error = await metadata.AddReferenceAsync(
            sharing.Bucket, sharing.Key, sharing.Source, sharing.Release.ReferenceId, CancellationToken.None);
        if (error != MetadataError.None)
        {
            Log.LateShareUnsafe(logger, sharing.Release.Blob, error);
        }

        return error == MetadataError.None;
    }

    /// <param name="Source">The version, at this bucket and key, whose blob gets another key.</param>
    public sealed record Sharing(BucketRecord Bucket, ObjectKey Key, ObjectVersion Source, ReferenceRelease Release);
}
