using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Sites;

/// <summary>
/// Applies the commands of sites. A merge makes a record only if it changes the state, so a change travels through a
/// third site and never in a circle. Stateless.
/// </summary>
internal static class SiteCommands
{
    /// <summary>Keeps one purge as short as a page of a listing.</summary>
    private const int PurgedMax = 1000;

    private static readonly CommandOutcome Conflict = new(MetadataError.PreconditionFailed);

    public static ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, JoinSiteCommand command, CancellationToken _)
    {
        if (context.Feed is null || command.Site == 0 || (context.Site?.State.Site ?? command.Site) != command.Site)
        {
            return new(Conflict);
        }

        var site = context.Site ??= new SiteClock(context.Writes, stored: null, new SiteState(command.Site, Clock: 0));
        site.State = command.RolledBackTo is { } time ? site.State.AfterRestore(command.Restores, time)
            : site.State.Restores == command.Restores ? site.State with { RestoredFrom = null }
            : site.State;
        return new(CommandOutcome.Done);
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, MergeVersionCommand command, CancellationToken token)
    {
        var (bucket, key, incoming, _, _, _) = command;
        if (await AdmitAsync(context, bucket, token) is not MetadataError.None and var error)
        {
            return new CommandOutcome(error);
        }

        context.Site!.Observe(incoming.Number, VersionStamps.Of(incoming), context.Change!.Time);
        var found = await VersionChain.FindAsync(context, bucket, key, VersionRef.Of(incoming), token);
        return found is var (local, isCurrent) && local.Number == incoming.Number
            ? await ReviseAsync(context, command, local, isCurrent, token)
            : await AddAsync(context, command, found, token);
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, MergeTombstoneCommand command, CancellationToken token)
    {
        var (bucket, key, tombstone, _) = command;
        if (await AdmitAsync(context, bucket, token) is not MetadataError.None and var error)
        {
            return new CommandOutcome(error);
        }

        context.Site!.Observe(tombstone.Number, tombstone.Stamps, context.Change!.Time);
        var found = await VersionChain.FindAsync(context, bucket, key, tombstone.Version, token);
        if (found is var (local, isCurrent))
        {
            if (local.Number == tombstone.Number && local.ReferenceId != tombstone.ReferenceId)
            {
                return Conflict;
            }

            if (context.Rules.Covers(tombstone, local))
            {
                return await RemoveAsync(context, command, local, isCurrent, token);
            }

            if (local.Number == tombstone.Number)
            {
                return new CommandOutcome(MetadataError.None, local);
            }
        }

        var stored = await TombstoneTable.FindAsync(context, bucket, key, tombstone.Version, token);
        if (stored is null || stored.Join(tombstone) != stored)
        {
            context.RecordTombstone(bucket, key, tombstone);
            await TombstoneTable.KeepAsync(context, bucket, key, tombstone, token);
        }

        return CommandOutcome.Done;
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, PurgeTombstonesCommand command, CancellationToken token)
    {
        var rows = await context.Writes.ScanAsync(
            StateKeys.TombstoneOrder(0), StateKeys.TombstoneOrder(command.Through + 1), PurgedMax, token);
        foreach (var row in rows)
        {
            if (await context.Site!.TryForgetAsync(row.Value.ToArray(), token))
            {
                context.Writes.Remove(row.Value.ToArray());
            }

            context.Writes.Remove(row.Key);
        }

        return new CommandOutcome(MetadataError.None, Number: (ulong)rows.Count);
    }

    public static ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, LimitClockCommand command, CancellationToken _)
    {
        context.Site?.Limit(command.Limit);
        return new(context.Site is null ? Conflict : CommandOutcome.Done);
    }

    private static Func<ulong> StampAfter(ApplyContext context, ObjectVersion local, VersionStamps theirs) =>
        () => context.Site!.Next(context.Change!.Time, Math.Max(VersionStamps.Of(local).Newest, theirs.Newest));

    private static async ValueTask<MetadataError> AdmitAsync(
        ApplyContext context, BucketId bucket, CancellationToken token) =>
        context.Site is null ? MetadataError.InvalidBucketState
        : await context.IsClosedAsync(bucket, token) ? MetadataError.NoSuchBucket
        : MetadataError.None;

    /// <param name="rival">Another null version.</param>
    private static async ValueTask<CommandOutcome> AddAsync(
        ApplyContext context,
        MergeVersionCommand command,
        (ObjectVersion Version, bool IsCurrent)? rival,
        CancellationToken token)
    {
        var (bucket, key, incoming, blob, _, now) = command;
        var tombstone = await TombstoneTable.FindAsync(context, bucket, key, VersionRef.Of(incoming), token);
        if ((tombstone?.Number == incoming.Number && tombstone.ReferenceId != incoming.ReferenceId)
            || await VersionChain.HasNumberAsync(context, bucket, key, incoming.Number, token))
        {
            return Conflict;
        }

        if ((tombstone is not null && context.Rules.Bars(tombstone, incoming))
            || (rival is var (newer, _) && !context.Rules.Replaces(incoming, newer)))
        {
            return new CommandOutcome(MetadataError.None, rival?.Version);
        }

        if (rival is var (locked, _) && context.Rules.Survives(locked, new LockCheck(now)))
        {
            return new CommandOutcome(MetadataError.Locked);
        }

        if (blob is null && !incoming.IsDeleteMarker)
        {
            return new CommandOutcome(MetadataError.NoSuchVersion);
        }

        if (tombstone?.Number == incoming.Number && !incoming.IsNull)
        {
            await TombstoneTable.RemoveAsync(context, bucket, key, tombstone.Version, token);
        }

        var added = blob is { } id ? incoming with { Blob = new BlobReference(id) } : incoming;
        await VersionChain.InsertAsync(context, bucket, key, added, rival, token);
        return new CommandOutcome(MetadataError.None, added);
    }

    private static async ValueTask<CommandOutcome> ReviseAsync(
        ApplyContext context, MergeVersionCommand command, ObjectVersion local, bool isCurrent, CancellationToken token)
    {
        var (bucket, key, incoming, blob, damaged, now) = command;
        if (local.ReferenceId != incoming.ReferenceId)
        {
            return Conflict;
        }

        if (blob is { } copy && !local.IsDeleteMarker && damaged == local.Blob.Id)
        {
            await context.ReleaseAsync(local, token);
            local = local with { Blob = new BlobReference(copy) };
            VersionChain.Update(context, bucket, key, local, isCurrent, VersionPart.None);

            // An append in progress would list the released blob. A reference set makes it check the blob first.
            ReferenceCommands.BeginSet(context, bucket, key, copy, local.ReferenceId);
        }

        var before = VersionStamps.Of(local);
        if (context.Rules.IsNews(incoming, local, now))
        {
            local = context.Rules.Merge(local, incoming, now, StampAfter(context, local, VersionStamps.Of(incoming)));
            VersionChain.Update(context, bucket, key, local, isCurrent, PartOf(before, VersionStamps.Of(local)));
        }

        return new CommandOutcome(MetadataError.None, local);
    }

    /// <summary>A version that its lock protects gets a life above the tombstone's, and so returns to all.</summary>
    private static async ValueTask<CommandOutcome> RemoveAsync(
        ApplyContext context,
        MergeTombstoneCommand command,
        ObjectVersion local,
        bool isCurrent,
        CancellationToken token)
    {
        var (bucket, key, tombstone, now) = command;
        bool isSame = local.Number == tombstone.Number;
        if (isSame)
        {
            local = context.Rules.MergeLock(
                local, tombstone.Lock, tombstone.Stamps, now, StampAfter(context, local, tombstone.Stamps));
        }

        // A bypass holds only for the retention that the deleting site had.
        bool bypasses =
            isSame && tombstone.BypassesGovernance && ObjectLock.Of(local).Retention == tombstone.Lock.Retention;
        if (context.Rules.Survives(local, new LockCheck(now, bypasses)))
        {
            local = (VersionStamps.Of(local) with { Life = tombstone.Stamps.Life + 1 }).AddTo(local);
            VersionChain.Update(context, bucket, key, local, isCurrent, VersionPart.Lock);
            return new CommandOutcome(MetadataError.None, local);
        }

        await VersionChain.RemoveAsync(context, bucket, key, local, isCurrent, tombstone, successor: null, token);
        return CommandOutcome.Done;
    }

    private static VersionPart PartOf(VersionStamps before, VersionStamps after) =>
        after with { Tags = before.Tags } == before ? VersionPart.Tags
        : after with { Acl = before.Acl } == before ? VersionPart.Acl
        : after with { Encryption = before.Encryption } == before ? VersionPart.Encryption
        : (after.Tags, after.Acl, after.Encryption) == (before.Tags, before.Acl, before.Encryption) ? VersionPart.Lock
        : VersionPart.Other;
}
