using Ambry.Protocol;

namespace Ambry.Admin.Observation;

/// <summary>What a gateway does in a round in which the leader sent no survey.</summary>
internal enum FallbackStep
{
    /// <summary>The figures are one round old, and an election explains the gap.</summary>
    Keep,

    /// <summary>The figures are too old to stand for the present.</summary>
    Withdraw,

    /// <summary>The system shard is down, which needs no further proof.</summary>
    ReportOutage,

    Survey,
}

/// <summary>
/// Spreads the gateways' own surveys over the rounds, because all gateways lose the leader at the same time. One caller
/// at a time.
/// </summary>
internal sealed class SurveyFallback(IIdSource ids)
{
    /// <summary>In the whole cluster, if each machine has a gateway.</summary>
    public const int SurveysPerRound = 5;

    private int? _roundsToWait;
    private bool _isFresh;

    /// <summary>Records a round that had the leader's survey, or did not need it.</summary>
    public void Reset() => (_roundsToWait, _isFresh) = (null, true);

    public FallbackStep Next(int machines, bool isSystemShardDown)
    {
        int period = (machines + SurveysPerRound - 1) / SurveysPerRound;
        int wait = _roundsToWait ?? ids.NextInt(period);
        bool wasFresh = _isFresh;
        (_roundsToWait, _isFresh) = (wait == 0 ? period - 1 : wait - 1, wait == 0);
        return wait == 0 ? FallbackStep.Survey
            : isSystemShardDown ? FallbackStep.ReportOutage
            : wasFresh ? FallbackStep.Keep
            : FallbackStep.Withdraw;
    }
}
