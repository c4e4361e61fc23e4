using Ambry.Metadata.Commands;
using Ambry.Metadata.Sites;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Undo;

/// <summary>Applies the commands that restore a key's history; see ADR 0155. Stateless.</summary>
internal static class HistoryCommands
{
    /// <summary>The distance between two stamps of one site.</summary>
    private const ulong StampStep = 256;

    private static readonly CommandOutcome Changed = new(MetadataError.PreconditionFailed);

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, ReturnVersionCommand command, CancellationToken token)
    {
        var (bucket, key, id, access, replaces) = command;
        if (await context.IsClosedAsync(bucket, token))
        {
            return new CommandOutcome(MetadataError.NoSuchBucket);
        }

        if (await TrashCommands.FindRowAsync(context, bucket, key, id, token) is not { Version: var version } row)
        {
            return new CommandOutcome(MetadataError.NoSuchKey);
        }

        var rival = await VersionChain.FindAsync(context, bucket, key, VersionRef.Of(version), token);
        if (rival?.Version.ReferenceId == version.ReferenceId)
        {
            // A retry, or another site has brought it back.
            return new CommandOutcome(MetadataError.None, rival.Value.Version);
        }

        if (row.IsReturned || (rival?.Version.ReferenceId ?? Guid.Empty) != replaces
            || (rival is not null && !version.IsNull) || await IsTakenAsync(context, bucket, key, version, token))
        {
            return Changed;
        }

        if (rival is var (old, isCurrent))
        {
            if (ObjectLock.Of(old).Protects(default))
            {
                return new CommandOutcome(MetadataError.Locked);
            }

            // It is the newer one, so without a tombstone the other sites would keep it.
            var tombstone = context.Site is null ? null : Tombstone.Of(old, bypassesGovernance: false);
            await VersionChain.RemoveAsync(context, bucket, key, old, isCurrent, tombstone, version, token);
        }

        if (!access.Span.SequenceEqual(version.Fields.Find(VersionFields.Access).GetValueOrDefault().Span))
        {
            version = context.Stamp(
                version with { Fields = version.Fields.With(VersionFields.Access, access) },
                (stamps, now) => stamps with { Acl = now });
        }

        version = await OutliveAsync(context, bucket, key, version, token);
        await TrashCommands.ReturnAsync(context, bucket, row, token);
        await VersionChain.PlaceAsync(context, bucket, key, version, hasReplaced: false, token);
        return new CommandOutcome(MetadataError.None, version);
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, InsertOldestCommand command, CancellationToken token)
    {
        var (bucket, key, version, below) = command;
        if (await context.IsClosedAsync(bucket, token))
        {
            return new CommandOutcome(MetadataError.NoSuchBucket);
        }

        var current = await context.FindCurrentAsync(bucket, key, token);
        var lower = below is { } oldest
            ? await VersionChain.FindNewestOlderAsync(context, bucket, key, unchecked(oldest - 1), token)
            : current;
        if (lower is not null)
        {
            return lower.ReferenceId == version.ReferenceId ? new CommandOutcome(MetadataError.None, lower) : Changed;
        }

        ulong step = context.Site is null ? 1 : StampStep;
        if ((below is { } upper && (upper <= step || VersionOrder.IsImported(upper)
                || !await VersionChain.HasNumberAsync(context, bucket, key, upper, token)))
            || (version.IsNull
                && await VersionChain.FindAsync(context, bucket, key, VersionRef.Null, token) is not null))
        {
            return Changed;
        }

        ulong number = below - step ?? await context.NextNumberAsync(bucket, key, current: null, token);
        if (await TombstoneTable.FindAsync(context, bucket, key, new VersionRef(number), token) is not null)
        {
            return Changed;
        }

        version = VersionChain.AsWrittenHere(context, version, number, version.IsNull);
        version = version.IsNull ? await OutliveAsync(context, bucket, key, version, token) : version;
        await VersionChain.PlaceAsync(context, bucket, key, version, hasReplaced: false, token);
        return new CommandOutcome(MetadataError.None, version);
    }

    /// <summary>A metadata restore reuses numbers, and an import may have copied the source's version again.</summary>
    private static async ValueTask<bool> IsTakenAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, ObjectVersion version, CancellationToken token) =>
        await VersionChain.HasNumberAsync(context, bucket, key, version.Number, token)
        || (version.SourceId is { } id
            && await VersionChain.FindImportedAsync(context, bucket, key, id, token) is not null);

    /// <summary>At a site, gives a version a life above that of its tombstone, so that it returns to all.</summary>
    private static async ValueTask<ObjectVersion> OutliveAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, ObjectVersion version, CancellationToken token)
    {
        if (context.Site is null)
        {
            return version;
        }

        // The tombstone of the null versions also covers earlier ones, so it stays.
        var tombstone = version.IsNull
            ? await TombstoneTable.FindAsync(context, bucket, key, VersionRef.Null, token)
            : await TombstoneTable.RemoveAsync(context, bucket, key, VersionRef.Of(version), token);
        var stamps = VersionStamps.Of(version);
        return (stamps with { Life = Math.Max(stamps.Life, tombstone?.Stamps.Life ?? 0) + 1 }).AddTo(version);
    }
}
