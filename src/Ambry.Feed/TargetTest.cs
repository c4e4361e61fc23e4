using Ambry.Feed.Delivery;
using Ambry.Feed.Notifications;
using Ambry.Feed.Purging;
using Ambry.Feed.Replication;
using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.Gateway.Replication;
using Ambry.Metadata;

namespace Ambry.Feed;

/// <summary>Tests a target over a connection of its own, while a client waits. Thread safe.</summary>
internal sealed class TargetTest(FeedServices services, TargetDefinition target)
{
    /// <summary>Above the ten seconds after which Kafka's library names its fault.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(12);

    /// <summary>Makes a delivery for an operator. The text is the cause of a failure, or what was shown.</summary>
    public Task<(bool Passed, string? Text)> RunAsync(string? bucket, CancellationToken token) =>
        target.Type == KnownTarget.S3Type
            ? ProbeAsync(async (probe, stop) => await probe.TestAsync(bucket, stop), token)
            : LimitAsync(stop => SendAsync(bucket, needsQueue: true, stop), token);

    /// <summary>For a new rule, whose consumers may start later.</summary>
    public async Task<bool> TakesEventAsync(string bucket, CancellationToken token) =>
        (await LimitAsync(stop => SendAsync(bucket, needsQueue: false, stop), token)).Passed;

    /// <summary>The client learns nothing of the target's address or keys.</summary>
    public async Task<string?> FindFaultAsync(BucketRecord source, ReplicationRule rule, CancellationToken token) =>
        await ProbeAsync((probe, stop) => probe.FindFaultAsync(source, rule, stop), token) is (true, var fault)
            ? fault
            : "Destination bucket must exist, and the target's keys must be allowed to list it.";

    /// <summary>Whether the target answers a listing, which the keys of every rule may ask for.</summary>
    public async Task<bool> ListsAsync(string bucket, CancellationToken token) =>
        (await ProbeAsync(async (probe, stop) => (await probe.ListAsync(bucket, stop)).ETag, token)).Passed;

    /// <summary>Passes if the target answers. The text is null if its bucket has versioning.</summary>
    public Task<(bool Passed, string? Text)> CheckVersioningAsync(string bucket, CancellationToken token) => ProbeAsync(
        async (probe, stop) => await probe.HasVersioningAsync(bucket, stop) ? null : "it has no versioning", token);

    /// <inheritdoc cref="ITargetDirectory.MaySendOnAsync"/>
    public async Task<bool> MaySendOnAsync(string bucket, CancellationToken token) =>
        await ProbeAsync((probe, stop) => probe.AskForRulesAsync(bucket, stop), token)
            is not (true, "ReplicationConfigurationNotFoundError" or "NotImplemented");

    /// <inheritdoc cref="ITargetDirectory.HasSentAsync"/>
    /// <exception cref="IOException">It does not answer, so the sender should try again.</exception>
    public async Task<bool> HasSentAsync(string bucket, string mark, CancellationToken token)
    {
        using var objects = new S3Target(services, target) { ShownMark = mark };
        var probe = new DestinationProbe(services, target, objects);
        var (hasAnswered, text) = await LimitAsync(
            async stop => (await probe.ListAsync(bucket, stop)).IsOfThisStore ? mark : null, token);
        return hasAnswered ? text == mark : throw new IOException($"{target.Name} cannot confirm a replica: {text}");
    }

    private async Task<(bool Passed, string? Text)> ProbeAsync(
        Func<DestinationProbe, CancellationToken, Task<string?>> ask, CancellationToken token)
    {
        using var objects = new S3Target(services, target);
        return await LimitAsync(stop => ask(new DestinationProbe(services, target, objects), stop), token);
    }

    private async Task<string?> SendAsync(string? bucket, bool needsQueue, CancellationToken token)
    {
        const string Taken = "the target took the event";
        await using var events = new EventConnection(services, target);
        var (id, now) = (services.Ids.NextId(), services.Time.GetUtcNow());
        bucket ??= PurgeTarget.BucketsOf(target).FirstOrDefault(name => name != "*");
        try
        {
            byte[] body = BucketEvent.TestMessage(bucket ?? "", now, id);
            await events.SendAsync(new EventMessage($"{id:n}", EventMessage.TestName, $"{bucket}/", now, body), token);
            return target.Cdn is null ? Taken : $"{target.Cdn} confirmed the purge of an unused name";
        }
        catch (UnreceivedException doubt) when (!(needsQueue && doubt.LacksQueue))
        {
            return $"{Taken}; warning: {doubt.Message}";
        }
    }

    private async Task<(bool Passed, string? Text)> LimitAsync(
        Func<CancellationToken, Task<string?>> run, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(Limit, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        try
        {
            return (true, await run(either.Token));
        }
        catch (Exception fault) when (!token.IsCancellationRequested)
        {
            bool isLate = fault is OperationCanceledException;
            return (false, isLate ? "it did not answer in time" : TargetRetries.Describe(fault));
        }
    }
}
