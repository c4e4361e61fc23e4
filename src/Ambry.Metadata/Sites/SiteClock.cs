using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.State;
using Ambry.Metadata.Undo;

namespace Ambry.Metadata.Sites;

/// <summary>A shard's <see cref="SiteState"/> while one batch is applied. Used by one apply at a time.</summary>
/// <param name="stored">Null if the shard joins a site in this batch.</param>
internal sealed class SiteClock(WriteSet writes, SiteState? stored, SiteState state)
{
    private const int ScanRows = 256;

    /// <summary>
    /// A rule's delete marker is dated back, so that it hides no write that is on its way from a peer.
    /// </summary>
    private static readonly TimeSpan MarkerAge = TimeSpan.FromHours(12);

    public SiteState State { get; set; } = state;

    /// <summary>Returns null if the shard belongs to no site.</summary>
    public static async ValueTask<SiteClock?> OpenAsync(WriteSet writes, CancellationToken token) =>
        await writes.GetAsync(StateKeys.SiteState, token) is { } bytes && SiteCodec.State(bytes) is var found
            ? new(writes, found, found)
            : null;

    /// <param name="after">The newest stamp of the version or key that changes.</param>
    public ulong Next(DateTimeOffset time, ulong after = 0)
    {
        State = State with { Clock = Stamps.Next(State.Clock, time, State.Site) };
        if (State.Ahead is not { } ahead || after < State.Clock)
        {
            return State.Clock;
        }

        ulong stamp = Stamps.After(after, time, State.Site);
        State = State with { Ahead = ahead with { Highest = Math.Max(ahead.Highest, stamp) } };
        return stamp;
    }

    /// <summary>Returns the number of a new version, which follows all versions and tombstones of its key.</summary>
    public async ValueTask<ulong> NextNumberAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, ObjectVersion? current, CancellationToken token)
    {
        bool isOfRule = context.Change!.Origin.Cause == ChangeCause.Lifecycle;
        if (State.Ahead is not { } ahead || (ahead.Highest <= State.Clock && !isOfRule))
        {
            return Next(context.Change.Time);
        }

        var ofNull = await TombstoneTable.FindAsync(context, bucket, key, VersionRef.Null, token);
        ulong newest = Math.Max(
            Math.Max(Stamps.NewestOf(current?.Number ?? 0, default), Stamps.NewestOf(ofNull?.Number ?? 0, default)),
            isOfRule ? ahead.Purged : State.Clock);
        byte[] end = StateKeys.Tombstone(bucket, key, new(VersionOrder.ImportedFrom));
        while (await writes.ScanAsync(StateKeys.Tombstone(bucket, key, new(newest + 1)), end, ScanRows, token)
            is [.., var last])
        {
            newest = SiteCodec.Tombstone(last.Value).Tombstone.Number;
        }

        if (!isOfRule)
        {
            return Next(context.Change.Time, newest);
        }

        ulong backdated = Stamps.Next(newest, context.Change.Time - MarkerAge, State.Site);
        Observe(backdated, default, context.Change.Time);
        return backdated;
    }

    /// <summary>Makes every later stamp of its key follow those of a merged version or tombstone.</summary>
    public void Observe(ulong number, VersionStamps stamps, DateTimeOffset time)
    {
        ulong newest = Stamps.NewestOf(number, stamps);
        if (State.Ahead is { } ahead && newest > Stamps.At(time))
        {
            State = State with { Ahead = ahead with { Highest = Math.Max(ahead.Highest, newest) } };
            newest = Stamps.At(time);
        }

        State = newest > State.Clock ? State with { Clock = newest } : State;
    }

    /// <inheritdoc cref="LimitClockCommand"/>
    public void Limit(ulong limit)
    {
        var (highest, purged) = State.Ahead.GetValueOrDefault();
        State = State with
        {
            Clock = Math.Min(State.Clock, Math.Max(limit, purged)),
            Ahead = new(Math.Max(highest, State.Clock), purged),
        };
    }

    /// <summary>
    /// Lets the clock stand in for a tombstone that is due for its purge. Returns false for one from the future, which
    /// must stay: a peer that still has it would drop the key's next write.
    /// </summary>
    public async ValueTask<bool> TryForgetAsync(byte[] stateKey, CancellationToken token)
    {
        if (State.Ahead is not { } ahead || await writes.GetAsync(stateKey, token) is not { } value)
        {
            return true;
        }

        ulong number = Stamps.NewestOf(SiteCodec.Tombstone(value).Tombstone.Number, default);
        if (Stamps.TimeOf(number) - Stamps.TimeOf(State.Clock) > TimeSpan.FromDays(1))
        {
            return false;
        }

        State = State with
        {
            Clock = Math.Max(State.Clock, number),
            Ahead = ahead with { Purged = Math.Max(ahead.Purged, number) },
        };
        return true;
    }

    /// <summary>Returns why a command must not change this site's versions; None if it may.</summary>
    public MetadataError Check(Command command) =>
        (command is InContextCommand wrapped ? wrapped.Inner : command) switch
        {
            // An imported version lies below older tombstones, so the other sites would remove it.
            var inner when RecordedCommands.CauseOf(inner) == ChangeCause.Import => MetadataError.InvalidBucketState,
            CommitObjectCommand or DeleteObjectCommand or DeleteVersionCommand or CompleteUploadCommand
                or SetTagsCommand or SetFieldCommand or SetLockCommand or ExchangeCommand or SupersedeCommand
                or ExpireCommand or ReturnVersionCommand or InsertOldestCommand
                when State.RestoredFrom is not null => MetadataError.Busy,
            _ => MetadataError.None,
        };

    public void Flush()
    {
        if (State != stored)
        {
            writes.Set(StateKeys.SiteState, SiteCodec.Encode(State));
        }
    }
}
