using Ambry.Metadata;
using Ambry.Objects.Undo;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Lets a rebuild keep the objects and buckets of the deletion log deleted. They become rows of undo if the new store
/// has undo, and else stay without a key. Failures throw <see cref="IOException"/>. Used by one rebuild.
/// </summary>
internal sealed class RebuiltDeletions(IMetadataStore metadata, IBlobRouter router, RebuildRun run)
{
    private const string Caller = "a metadata rebuild";

    private readonly ShardedMetadataStore? _store = run.Options.IsDryRun ? null : metadata as ShardedMetadataStore;

    /// <summary>Keeps the new store from voiding the log, which a repetition of the rebuild needs.</summary>
    public async ValueTask<MetadataError> HoldLogAsync(DateTimeOffset now, CancellationToken token)
    {
        byte[] state = new DeletionLogState(DeletionLogState.Rebuilding, now.ToUnixTimeMilliseconds()).ToBytes();
        return (await metadata.Settings.PutAsync(DeletionLog.StateSetting, state, expectedVersion: null, token)).Error;
    }

    /// <summary>Call it before the keys of the same pass get their live objects.</summary>
    /// <param name="now">Dates the rows of content that was live at the loss, so they get the whole retention.</param>
    public async ValueTask AddRowsAsync(IEnumerable<KeylessBlob> blobs, DateTimeOffset now, CancellationToken token)
    {
        bool keeps = _store is not null && await _store.Trash.RefreshAsync(token) is { Since: not null };
        foreach (var (blob, isLive, mayBeRow) in blobs)
        {
            await run.RateLimit.SpendAsync(1, token);
            var read = await router.GetPropertiesAsync(blob, token);
            if (read.Properties is null || !ObjectBlobMetadata.TryDecode(read.UserMetadata, out var root))
            {
                run.CountUnused(blob, UnusedBlob.Unreadable, "");
                continue;
            }

            root = run.Statistics.Rename(root!);
            bool hasRow = false;

            // The release of a row would delete the content of a shared part.
            if (keeps && mayBeRow && !run.SharedSources.ContainsKey(blob)
                && await new VersionRebuilder(router, run.Options.ETagBytesMax)
                    .MakeAsync(blob, root, read.Properties, token) is { Version: { } version })
            {
                var at = run.Deletions.Find(blob) ?? now;
                await AddRowAsync(run.Records[root.BucketName], new(root.Key), version, at, token);
                hasRow = true;
            }

            if (isLive)
            {
                run.Notes.AddKeyless($"{root.BucketName}/{new ObjectKey(root.Key)}", hasRow);
            }
            else
            {
                run.CountUnused(blob, UnusedBlob.Deleted, root.BucketName);
            }
        }
    }

    /// <summary>Deletes the logged buckets that have no live object, and lets the new store begin its log.</summary>
    public async ValueTask FinishAsync(CancellationToken token)
    {
        foreach (var facts in run.Statistics.Buckets.Where(facts => run.IsEmpty(facts.Name)))
        {
            if (run.Deletions.FindBucket(facts.FormerName ?? facts.Name, facts.CreatedAt) is { } at)
            {
                await (run.Options.IsDryRun ? Task.CompletedTask : DeleteAsync(run.Records[facts.Name], at, token));
                run.NoteDeleted(facts.Name);
            }
        }

        if (!run.Options.IsDryRun)
        {
            Require((await metadata.Settings.DeleteAsync(DeletionLog.StateSetting, null, token)).Error);
        }
    }

    private static void Require(MetadataError error)
    {
        if (error != MetadataError.None)
        {
            throw new IOException($"the metadata store took no change ({error}): empty it, and begin anew");
        }
    }

    private async Task DeleteAsync(BucketRecord bucket, DateTimeOffset at, CancellationToken token)
    {
        if (_store?.Trash is { Policy.Since: not null } trash)
        {
            trash.KeepAs(new(at, Caller));
        }

        Require(await metadata.DeleteBucketAsync(bucket, token));
    }

    private async Task AddRowAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, DateTimeOffset at, CancellationToken token)
    {
        // Its first lock had ended or was bypassed.
        version = version with { Fields = version.Fields.With(VersionFields.Lock, null) };
        _store!.Trash.KeepAs(new(version.LastModified < at ? version.LastModified : at, Caller));
        var added = await metadata.CommitObjectAsync(bucket, key, version, new(IfNoneMatch: "*"), token);
        Require(added.Error);

        _store.Trash.KeepAs(new(at, Caller));
        LockCheck? check = BucketLock.Of(bucket) is null ? null : new(at);
        var selector = VersionRef.Of(added.Version!);
        Require((await metadata.DeleteVersionAsync(bucket, key, selector, default, check, token)).Error);
    }
}
