using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Admin.Api;
using Ambry.ClusterMap.Planning;
using Ambry.Metadata;
using Ambry.Node.Formation;
using Ambry.Node.Peers;
using Ambry.Protocol;

namespace Ambry.Admin.Status;

/// <summary>
/// Keeps the figures of the metrics current. In a large cluster the leader of the system shard surveys for all
/// gateways; one that gets no answer surveys by itself. Thread safe; guarded by <c>_gate</c>.
/// </summary>
/// <param name="network">Null for a process without peers.</param>
internal sealed class SharedSurvey(ProcessView view, ClusterSurvey survey, NodeNetwork? network)
{
    /// <summary>So few machines cost little to ask, and their own figures are fresher.</summary>
    private const int AskedMachinesMax = 5;

    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(10);

    /// <summary>Leaves a survey time to wait for silent nodes.</summary>
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(15);

    private readonly Lock _gate = new();
    private Task<byte[]>? _last;
    private long _beganAt;

    /// <summary>Travels in the audit message. An earlier release refuses it.</summary>
    private static ReadOnlySpan<byte> Request => """{"survey":true}"""u8;

    public async ValueTask<int> RefreshAsync(CancellationToken token)
    {
        if (await TryFetchAsync(token) is { } result)
        {
            survey.Use(result);
        }
        else
        {
            await survey.ProveAsync(probesDisks: false, token);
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

    private async Task<SurveyResult?> TryFetchAsync(CancellationToken token)
    {
        int machines = ClusterSeeds.AllNodes(view.Node.Maps.Live.Current.Layout)
            .DistinctBy(node => node.MachineId is "" ? $"{ClusterSeeds.IdOf(node)}" : node.MachineId).Count();
        if (network is null || machines <= AskedMachinesMax
            || (view.Node.MetadataStore.Store as IMetadataAdmin)?.Placements.LeaderOf(0) is not { } leader)
        {
            return null;
        }

        using var limit = new CancellationTokenSource(AnswerLimit, view.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        try
        {
            PeerReport answer = await network.AuditAsync(leader, Request.ToArray(), either.Token);
            return answer.Error == PeerError.None
                ? JsonSerializer.Deserialize(answer.Json.Span, SurveyJson.Default.SurveyResult)
                : null;
        }
        catch (Exception fault) when (fault is JsonException
            || (fault is OperationCanceledException && !token.IsCancellationRequested))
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
