using Polly;
using Polly.Retry;

namespace Ambry.Import;

/// <summary>How often an import repeats a failed call. The pauses double from 0.1 s up to 5 s.</summary>
internal static class Retries
{
    /// <summary>About half an hour, for a job: longer than a restart of either store takes.</summary>
    public const int Patient = 360;

    /// <summary>About ten seconds.</summary>
    public const int Some = 7;

    /// <summary>For a waiting client, which has retries of its own.</summary>
    public const int Few = 2;

    public static ResiliencePipelineBuilder Create(int count, Func<Exception, bool> isTransient, TimeProvider time) =>
        new ResiliencePipelineBuilder { TimeProvider = time }.AddRetry(new RetryStrategyOptions
        {
            MaxRetryAttempts = count,
            BackoffType = DelayBackoffType.Exponential,
            UseJitter = true,
            Delay = TimeSpan.FromMilliseconds(100),
            MaxDelay = TimeSpan.FromSeconds(5),
            ShouldHandle = attempt =>
                ValueTask.FromResult(attempt.Outcome.Exception is { } fault && isTransient(fault)),
        });
}
