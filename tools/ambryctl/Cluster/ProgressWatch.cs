using Ambry.Admin.Api;
using Ambry.ClusterMap.Planning;

namespace Ambry.Control.Cluster;

/// <summary>Prints the progress of a change that the servers carry out, until it ends. Not thread safe.</summary>
internal sealed class ProgressWatch(ControlStreams io, AdminTarget target)
{
    /// <summary>A process that restarts is back by then.</summary>
    private const int FailuresMax = 60;

    private static readonly TimeSpan PollPause = TimeSpan.FromSeconds(1);

    /// <summary>The interval of lines that differ only in their figures.</summary>
    private static readonly TimeSpan LinePause = TimeSpan.FromSeconds(10);

    private (long At, long BytesLeft) _peak;
    private (long At, string? Step) _printed;

    /// <summary>Returns why the change has ended without its result; null if it has the result.</summary>
    public Func<Task<string?>> FindFailureAsync { get; init; } = () => Task.FromResult<string?>(null);

    /// <summary>The work that is left, as a phrase.</summary>
    public static string Describe(LayoutProgress progress)
    {
        (int Count, string Noun)[] kinds =
        [
            (progress.Conversions, "conversion"), (progress.Replacements, "leaving node"), (progress.Moves, "move"),
            (progress.Refills, "replica refill"), (progress.Coolings ?? 0, "cooling partition"),
            (progress.Recodings ?? 0, "recoding"),
        ];
        return string.Join(", ", kinds.Where(kind => kind.Count > 0)
            .Select(kind => Formats.Count(kind.Count, kind.Noun))
            .Concat(progress.BytesLeft > 0 ? [$"{Formats.Bytes(progress.BytesLeft)} left"] : [])
            .DefaultIfEmpty("a change of the layout"));
    }

    /// <summary>Returns the exit code. It fails if the change needs an operator, or the process stays away.</summary>
    public async Task<int> RunAsync(Func<LayoutProgress, bool> isRunning, CancellationToken token)
    {
        io.Output.WriteLine("The servers carry this out; interrupting this command does not stop them.");
        for (int failures = 0; ; await Task.Delay(PollPause, io.Time, token))
        {
            AdminAnswer answer = await target.Client.SendAsync(target.Address, StatusApi.Get, new(), token);
            if (!answer.IsSuccess && ++failures < FailuresMax)
            {
                await PrintAsync($"no status from {target.Address}", answer.Problem);
                continue;
            }

            failures = 0;
            StatusSummary status = target.Read(StatusApi.Get, answer);
            if (status.Progress is { } rest && isRunning(rest) && IsOnlyPaused(rest))
            {
                io.Output.WriteLine($"Done, but recoding is paused. {status.Tolerance?.Text}");
                return 0;
            }

            if (status.Progress is not { } progress || !isRunning(progress))
            {
                string? failure = await FindFailureAsync();
                await (failure is null
                    ? io.Output.WriteLineAsync($"Done. {status.Tolerance?.Text}", CancellationToken.None)
                    : target.FailAsync(failure));
                return failure is null ? 0 : ControlLine.Failed;
            }

            string step = status.Findings.FirstOrDefault(
                finding => finding.Kind == "worker" && finding.Problem.Contains("'layout", StringComparison.Ordinal))
                ?.Problem ?? progress.Step;
            await PrintAsync(Describe(progress) + Estimate(progress.BytesLeft), step);
            if (progress.IsBlocked)
            {
                await target.FailAsync($"{progress.Step}. The change continues once the cause is removed.");
                return ControlLine.Failed;
            }
        }
    }

    private static bool IsOnlyPaused(LayoutProgress progress) =>
        progress is { IsPaused: true, Recodings: > 0, IsBlocked: false }
            and { Conversions: 0, Replacements: 0, Moves: 0, Refills: 0, Coolings: not > 0 };

    /// <summary>Extrapolates from the moment with the most work, since new replicas report theirs late.</summary>
    private string Estimate(long bytesLeft)
    {
        if (bytesLeft >= _peak.BytesLeft)
        {
            _peak = (io.Time.GetTimestamp(), bytesLeft);
            return "";
        }

        if (bytesLeft == 0)
        {
            // The steps that follow the copying have no size.
            return "";
        }

        long done = _peak.BytesLeft - bytesLeft;
        double seconds = io.Time.GetElapsedTime(_peak.At).TotalSeconds * bytesLeft / done;
        string time = seconds < 100 ? $"{seconds:F0} s"
            : seconds < 6000 ? $"{seconds / 60:F0} min" : $"{seconds / 3600:F1} h";
        return $" ({Math.Floor(100.0 * done / _peak.BytesLeft):F0} % done, about {time} more)";
    }

    private async Task PrintAsync(string figures, string step)
    {
        if (step != _printed.Step || io.Time.GetElapsedTime(_printed.At) >= LinePause)
        {
            _printed = (io.Time.GetTimestamp(), step);
            await io.Output.WriteLineAsync(step.Length > 0 ? $"{figures}; {step}" : figures);
        }
    }
}
