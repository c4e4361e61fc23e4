using Ambry.Feed.Notifications;
using Ambry.Feed.Purging;
using Ambry.Feed.Replication;
using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.Metadata.Feed;

namespace Ambry.Feed.Delivery;

/// <summary>
/// One revision of a target in this process: its connection, and a worker for each shard. Thread safe.
/// </summary>
internal sealed class RunningTarget : IAsyncDisposable
{
    private readonly FeedServices _services;
    private readonly CancellationTokenSource _stop = new();
    private readonly FeedWorker[] _workers;
    private readonly EventConnection _events;
    private readonly S3Target _objects;
    private readonly Task _running;

    public RunningTarget(FeedServices services, TargetDefinition definition)
    {
        (_services, Definition) = (services, definition);
        Known = definition.ToKnown(services.GatewayOptions.OwnerId);
        Attempts = DeliverySettings.AttemptsOf(definition);

        // Brokers and CDNs take concurrent messages in batches, while plain HTTP needs a connection for each.
        bool isHttp = FeedOptions.BuiltInTypes.Any(type => type.Name == definition.Type);
        int promptMax = definition.Cdn is not null ? AttemptLimits.InFlightMax : isHttp ? 32 : 128;
        Limits = new AttemptLimits(promptMax, services.Time);
        Retries = new TargetRetries(services, definition.Name, Limits);
        Letters = new DeadLetters(services, definition);
        services.Metrics.Started(definition.Name);
        _events = new EventConnection(services, definition);
        _objects = new S3Target(services, definition) { OnAnswer = Retries.NoteAnswer };
        _workers =
            [.. Enumerable.Range(0, services.Feed.ShardCount).Select(shard => new FeedWorker(services, this, shard))];
        _running = Task.WhenAll(_workers.Select(worker => Task.Run(() => worker.RunAsync(_stop.Token))));
    }

    public TargetDefinition Definition { get; }

    public KnownTarget Known { get; }

    public TargetRetries Retries { get; }

    public AttemptLimits Limits { get; }

    /// <summary>All shards write through this instance, which counts the letters.</summary>
    public DeadLetters Letters { get; }

    /// <summary>The failures that must count against an item before it is set aside.</summary>
    public int Attempts { get; }

    /// <summary>Why this process cannot deliver; null if it can, or has nothing to deliver.</summary>
    public string? Fault =>
        Retries.Fault ?? _workers.Select(worker => worker.Fault).FirstOrDefault(one => one is not null);

    /// <param name="head">An earlier worker may have sent the records up to here.</param>
    public IFeedConsumer CreateConsumer(int shard, FeedReader reader, FeedPosition head)
    {
        var route = new EventRoute(_events, Letters, head);
        return Known.Type switch
        {
            KnownTarget.S3Type => new Replicator(new(_services, this, _objects, shard), reader.Note, head),
            KnownTarget.PurgeType => new Purger(_services, this, route, shard, reader.Note),
            _ => new Notifier(_services, this, route),
        };
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        await _events.DisposeAsync();
        _objects.Dispose();
        _stop.Dispose();
    }
}
