using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Admin.Api;
using Ambry.ClusterMap.Planning;
using Ambry.Configuration;
using Ambry.Metadata;
using Ambry.Node.Formation;
using Ambry.Node.Peers;
using Ambry.Protocol;

namespace Ambry.Admin.Status;

/// <summary>
/// Keeps the figures of the metrics current. In a large cluster the leader of the system shard surveys for all
/// gateways; without its answer they survey in turns. <c>_gate</c> guards the shared result, and one worker refreshes.
/// </summary>
/// <param name="network">Null for a process without peers.</param>
internal sealed class SharedSurvey(ProcessView view, ClusterSurvey survey, NodeNetwork? network, IIdSource ids)
{
    /// <summary>So few machines cost little to ask, and their own figures are fresher.</summary>
    private const int AskedMachinesMax = SurveyFallback.SurveysPerRound;

    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(10);

    /// <summary>Leaves a survey time to wait for silent nodes.</summary>
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(15);

    private readonly Lock _gate = new();
    private readonly SurveyFallback _fallback = new(ids);
    private Task<byte[]>? _last;
    private long _beganAt;
    private FaultTolerance? _lastKnown;

    /// <summary>Travels in the audit message. An earlier release refuses it.</summary>
    private static ReadOnlySpan<byte> Request => """{"survey":true}"""u8;

    public async ValueTask<int> RefreshAsync(CancellationToken token)
    {
        int machines = ClusterSeeds.AllNodes(view.Node.Maps.Live.Current.Layout)
            .DistinctBy(node => node.MachineId is "" ? $"{ClusterSeeds.IdOf(node)}" : node.MachineId).Count();
        bool isShared = network is not null && machines > AskedMachinesMax
            && view.Node.MetadataStore.Place is MetadataPlace.Member or MetadataPlace.Client;
        PeerReport? answer = isShared ? await TryFetchAsync(token) : null;

        // A leader of an earlier release surveys for nobody else.
        if (!isShared || answer is { Error: PeerError.BadRequest })
        {
            _fallback.Reset();
            await survey.ProveAsync(probesDisks: false, token);
        }
        else if (TryRead(answer) is { } result)
        {
            _fallback.Reset();
            survey.Use(result);
        }
        else
        {
            await FallBackAsync(machines, token);
        }

        return 1;
    }

    /// <summary>Returns null if the message asks for something else.</summary>
    public async Task<PeerReport?> TryAnswerAsync(byte[] json, CancellationToken token) =>
        Request.SequenceEqual(json) ? new PeerReport(PeerError.None, await RecentAsync().WaitAsync(token)) : null;

    private Task<byte[]> RecentAsync()
    {
        lock (_gate)
        {
            if (_last is null || (_last.IsCompleted && view.Time.GetElapsedTime(_beganAt) > AgeMax))
            {
                _beganAt = view.Time.GetTimestamp();
                _last = Task.Run(async () => JsonSerializer.SerializeToUtf8Bytes(
                    await survey.RefreshAsync(CancellationToken.None), SurveyJson.Default.SurveyResult));
            }

            return _last;
        }
    }

    private static SurveyResult? TryRead(PeerReport? answer)
    {
        try
        {
            return answer is { Error: PeerError.None }
                ? JsonSerializer.Deserialize(answer.Json.Span, SurveyJson.Default.SurveyResult)
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private async Task FallBackAsync(int machines, CancellationToken token)
    {
        _lastKnown = survey.Tolerance ?? _lastKnown;
        switch (_fallback.Next(machines, isSystemShardDown: !view.Node.MetadataStore.ReachesSystemShard))
        {
            case FallbackStep.Survey:
                await survey.ProveAsync(probesDisks: false, token);
                break;
            case FallbackStep.ReportOutage:
                survey.Use(_lastKnown?.WithoutMetadata());
                break;
            case FallbackStep.Withdraw:
                survey.Use(tolerance: null);
                break;
        }
    }

    /// <summary>Returns null if no leader is known, or if it does not answer in time.</summary>
    private async Task<PeerReport?> TryFetchAsync(CancellationToken token)
    {
        if ((view.Node.MetadataStore.Store as IMetadataAdmin)?.Placements.LeaderOf(0) is not { } leader)
        {
            return null;
        }

        using var limit = new CancellationTokenSource(AnswerLimit, view.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        try
        {
            return await network!.AuditAsync(leader, Request.ToArray(), either.Token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return null;
        }
    }
}

/// <summary>What the metrics and the history need of a survey. Immutable.</summary>
internal sealed record SurveyResult(
    FaultTolerance Tolerance, TierStatus? Tiers, StoreMachines Machines, Dictionary<string, StoreCapacity> Capacities);

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    IgnoreReadOnlyProperties = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(SurveyResult))]
internal sealed partial class SurveyJson : JsonSerializerContext;
