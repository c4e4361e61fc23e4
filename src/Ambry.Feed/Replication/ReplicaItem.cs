using Ambry.Feed.Delivery;
using Ambry.Metadata;
using Ambry.Metadata.Feed;

namespace Ambry.Feed.Replication;

/// <summary>
/// Brings one key up to date at all its destinations at a target, by the rules that hold at each attempt. Its failure
/// is recorded with the version.
/// </summary>
internal sealed class ReplicaItem(
    ReplicaRoute route, ScanSchedule scans, BucketRecord bucket, ObjectKey key, FeedRecord? record)
    : TargetItem(bucket.Id, bucket.Name, key, record)
{
    private readonly Dictionary<string, KeySender> _senders = [];
    private TimeSpan _cost;
    private bool _isUnfinished;
    private bool _isCompared;

    /// <summary>The versions whose attributes may differ, or which may lie below one that has arrived.</summary>
    public required VersionRef[] Versions { get; set; }

    /// <summary>Null unless the key is first compared with the destination.</summary>
    public ResyncPass? Resync { get; init; }

    /// <summary>The mark of an <see cref="UnansweredUpload"/> to look for; null for none.</summary>
    public string? LateMark { get; init; }

    /// <summary>Whether a delete marker that is gone here may hide the key at the destination.</summary>
    public bool MayBeHidden { get; set; }

    /// <summary>Whether no earlier worker can have sent the record's version.</summary>
    public bool IsNew { get; init; }

    public override bool IsOfWholeKey => true;

    public override Task<bool> SendAsync(bool isAhead, CancellationToken token) =>
        SendAsync(isAhead ? SendMode.Ahead : SendMode.InOrder, token);

    public override Task RecordFailureAsync(CancellationToken token) =>
        Task.WhenAll(_senders.Values.Select(sender => sender.RecordFailureAsync(token)));

    public override Task SetAsideAsync(CancellationToken token) => SendAsync(SendMode.Last, token);

    public override async ValueTask DisposeAsync()
    {
        bool hasFailed = _isUnfinished || _senders.Values.Any(sender => sender.HasFailures);
        scans.Finish(this, hasFailed, _senders.Values.Any(sender => sender.IsDeferred), _cost);
        Resync?.Finish(this, hasFailed || !_isCompared || _senders.Values.Any(sender => sender.IsDeferred));
        await Task.WhenAll(_senders.Values.Select(sender => sender.AbortAsync()));
        await base.DisposeAsync();
    }

    /// <summary>A destination that fails does not keep the versions from the others.</summary>
    private async Task<bool> SendAsync(SendMode mode, CancellationToken token)
    {
        _isUnfinished = true;
        long began = route.Services.Time.GetTimestamp();
        var source = await route.FindAsync(Id.Bucket, token);
        string[] destinations = [.. source?.DestinationsOf(route.Known.Name, Id.Key) ?? []];
        if (Resync is not null && !_isCompared && mode != SendMode.Last)
        {
            Versions = destinations is [] ? [] : await Resync.ReopenLostAsync(this, source!, token);
            _isCompared = true;
        }

        foreach (string destination in destinations.Where(one => !_senders.ContainsKey(one)))
        {
            ReplicaDestination to = new(route.Services, route.Target, route.Known, source!.Bucket, Id.Key, destination);
            if (Record is { Kind: RecordKind.Added, Origin.IsOfUndo: true })
            {
                var lost = await LostCopies.ReopenReturnedAsync(to, source, Record.Version, token);
                Versions = [.. Versions.Union(lost.Select(VersionRef.Of))];
            }

            _senders[destination] = new KeySender(route, this, new(to));
        }

        int before = _senders.Values.Sum(sender => sender.Sent);
        Task sending = Task.WhenAll(destinations.Select(one => _senders[one].SendAsync(source!, mode, token)));
        await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        bool hasSent = _senders.Values.Sum(sender => sender.Sent) > before;
        (_isUnfinished, _cost) = (!sending.IsCompletedSuccessfully, route.Services.Time.GetElapsedTime(began));
        if (hasSent && _isUnfinished)
        {
            // Progress at the failing destination itself shows a target that comes and goes.
            route.Running.Retries.NotePartialSuccess(hadFailed: _senders.Values.Any(sender => sender.WasInterrupted));
        }

        await sending;
        return hasSent;
    }
}

/// <summary>What an attempt does with the versions above one that fails.</summary>
internal enum SendMode
{
    /// <summary>They wait.</summary>
    InOrder,

    /// <summary>They are tried. If none arrives, nothing changes.</summary>
    Ahead,

    /// <summary>They are tried, and each failure is stored.</summary>
    Last,
}
