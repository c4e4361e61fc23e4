using System.Collections.Immutable;
using Ambry.Feed.Delivery;
using Ambry.Feed.Notifications;
using Ambry.Feed.Replication;
using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.Metadata.Feed;
using Ambry.Protocol;

namespace Ambry.Feed;

/// <summary>
/// Runs the targets in one gateway process, and answers the gateway's questions about them. Thread safe; one caller
/// runs the worker, and disposes the host after its last run.
/// </summary>
internal sealed class TargetHost(FeedServices services) : ITargetDirectory, IAsyncDisposable
{
    /// <summary>A client waits for the answer.</summary>
    private static readonly TimeSpan TestLimit = TimeSpan.FromSeconds(10);

    private volatile ImmutableDictionary<string, RunningTarget> _running = [];

    public FeedServices Services => services;

    public ChangeFeed Feed => services.Feed;

    public async ValueTask<KnownTarget?> FindAsync(string name, CancellationToken token) =>
        (await services.Catalog.FindAsync(name, token))?.ToKnown(services.GatewayOptions.OwnerId);

    public KnownTarget? FindCached(string name) => _running.GetValueOrDefault(name)?.Known;

    /// <inheritdoc cref="RunningTarget.Fault"/>
    public string? FaultOf(string name) => _running.GetValueOrDefault(name)?.Fault;

    public async ValueTask PrepareAsync(KnownTarget target, CancellationToken token)
    {
        await Feed.EnableAsync(token);
        await Feed.Readers.EnsureAsync(target.Name, await Feed.GetHeadAsync(token), token);
    }

    public async Task<bool> TestAsync(KnownTarget target, string bucket, CancellationToken token) =>
        await services.Catalog.FindAsync(target.Name, token) is { } definition
        && await FindTestFaultAsync(definition, bucket, token) is null;

    /// <summary>Tests a target over a connection of its own. Returns why that failed; null if it did not.</summary>
    /// <param name="bucket">Null lets an S3 target only check its keys.</param>
    public async Task<string?> FindTestFaultAsync(TargetDefinition target, string? bucket, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(TestLimit, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        using var objects = new S3Target(services, target);
        await using var events = new EventConnection(services, target);
        try
        {
            var (id, now) = (services.Ids.NextId(), services.Time.GetUtcNow());
            var test = new EventMessage(
                $"{id:n}", EventMessage.TestName, $"{bucket}/", now, BucketEvent.TestMessage(bucket ?? "", now, id));
            await (target.Type == KnownTarget.S3Type
                ? objects.TestAsync(bucket, either.Token)
                : events.SendAsync(test, either.Token));
            return null;
        }
        catch (Exception fault) when (!token.IsCancellationRequested)
        {
            return fault is OperationCanceledException ? "it did not answer in time" : TargetRetries.Describe(fault);
        }
    }

    /// <summary>Starts and stops targets as they are defined, and reports those that fail.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        if (!Feed.IsOn)
        {
            return 0;
        }

        var defined = await services.Catalog.ListAsync(token);
        foreach (var (name, target) in _running)
        {
            if (!defined.Any(one => one.Name == name && one.Revision == target.Definition.Revision))
            {
                _running = _running.Remove(name);
                await target.DisposeAsync();
            }
            else if (target.Fault is { } fault)
            {
                WorkerStatus.Fail($"the target {name} fails: {fault}");
            }
        }

        foreach (TargetDefinition target in defined.Where(one => !_running.ContainsKey(one.Name)))
        {
            _running = _running.Add(target.Name, new RunningTarget(services, target));
        }

        return 0;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_running.Values.Select(target => target.DisposeAsync().AsTask()));
        _running = [];
    }
}
