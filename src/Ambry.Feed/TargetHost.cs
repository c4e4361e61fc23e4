using System.Collections.Immutable;
using Ambry.Feed.Delivery;
using Ambry.Feed.Replication;
using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Protocol;

namespace Ambry.Feed;

/// <summary>
/// Runs the targets in one gateway process, and answers the gateway's questions about them. Thread safe; one caller
/// runs the worker, and disposes the host after its last run.
/// </summary>
internal sealed class TargetHost(FeedServices services) : ITargetDirectory, IAsyncDisposable
{
    private const int AnswersMax = 1024;

    private static readonly TimeSpan AnswerLife = TimeSpan.FromSeconds(30);

    // By target, destination bucket and the mark in question. Guarded by itself.
    private readonly Dictionary<(string, string, string?), (long AskedAt, Task<bool> Answer)> _answers = [];

    private volatile ImmutableDictionary<string, RunningTarget> _running = [];

    public FeedServices Services => services;

    public RuleWatch Rules { get; } = new(services);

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
        && await new TargetTest(services, definition).TakesEventAsync(bucket, token);

    public void WarnOfUnsentEvents(string bucket, IEnumerable<NotificationRule> rules)
    {
        string names = string.Join(", ", rules.SelectMany(rule => rule.Events).Where(EventNames.IsUnsent).Distinct());
        if (names is not "")
        {
            Log.EventsUnsent(services.Audit, bucket, names);
        }
    }

    /// <inheritdoc/>
    public async Task<string?> FindFaultAsync(BucketRecord source, ReplicationRule rule, CancellationToken token) =>
        await services.Catalog.FindAsync(rule.Target, token) is { } definition
            ? await new TargetTest(services, definition).FindFaultAsync(source, rule, token)
            : "The target was removed.";

    /// <inheritdoc/>
    public async Task<bool> MaySendOnAsync(ReplicationRule rule, CancellationToken token) =>
        await services.Catalog.FindAsync(rule.Target, token) is not { Type: KnownTarget.S3Type } definition
        || await ShareQuestionAsync(definition, rule.Bucket, mark: null).WaitAsync(token);

    /// <inheritdoc/>
    public async Task<bool> HasSentAsync(ReplicationRule rule, string mark, CancellationToken token) =>
        await services.Catalog.FindAsync(rule.Target, token) is { Type: KnownTarget.S3Type } definition
        && await ShareQuestionAsync(definition, rule.Bucket, mark).WaitAsync(token);

    /// <summary>Stores a checked target, or a new revision of one.</summary>
    /// <param name="former">Null gives the target a new id.</param>
    public async Task DefineAsync(
        TargetDefinition target, TargetSettings settings, TargetDefinition? former, CancellationToken token)
    {
        // Versions record the id of the server that has them, so another server gets them all.
        bool isSame = former is not null
            && former.Shown.GetValueOrDefault("endpoint") == target.Shown.GetValueOrDefault("endpoint");
        target = target with
        {
            Id = isSame ? former!.Id : services.Ids.NextId(),
            Revision = services.Ids.NextId(),
            Minio = target.Minio ?? former?.Minio,
        };
        await PrepareAsync(target.ToKnown(services.GatewayOptions.OwnerId), token);
        await services.Catalog.PutAsync(target, settings, token);
    }

    /// <summary>Starts and stops targets as they are defined, and reports those that fail.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        if (!Feed.IsOn || services.Refusal is not null)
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

    /// <param name="mark">Null asks whether the bucket may have rules.</param>
    private Task<bool> ShareQuestionAsync(TargetDefinition target, string bucket, string? mark)
    {
        lock (_answers)
        {
            if (_answers.TryGetValue((target.Name, bucket, mark), out var known)
                && services.Time.GetElapsedTime(known.AskedAt) < AnswerLife)
            {
                return known.Answer;
            }

            if (_answers.Count >= AnswersMax)
            {
                _answers.Clear();
            }

            var test = new TargetTest(services, target);
            Task<bool> asking = mark is null
                ? test.MaySendOnAsync(bucket, CancellationToken.None)
                : test.HasSentAsync(bucket, mark, CancellationToken.None);
            _answers[(target.Name, bucket, mark)] = (services.Time.GetTimestamp(), asking);
            return asking;
        }
    }
}
