using System.Globalization;
using System.Net;
using Ambry.Faults.Load;
using Ambry.Faults.Plans;
using Ambry.Faults.Targets;

namespace Ambry.Faults;

/// <summary>One run: applies client load, injects the planned faults, and verifies everything at the end.</summary>
internal sealed class FaultRun(IFaultTarget target, RunOptions options, TextWriter output, TimeProvider time)
{
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan RecoveryLimit = TimeSpan.FromMinutes(10);

    /// <summary>The run fails when no client gets a response for this long.</summary>
    private static readonly TimeSpan SilenceLimit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(10);

    private readonly WaitMeter _waits = new(time);
    private readonly Dictionary<string, int> _counts = [];
    private readonly long _start = time.GetTimestamp();

    /// <summary>Runs to the end, or until the cluster fails to recover; the report shows which.</summary>
    public async Task<RunReport> RunAsync(CancellationToken token)
    {
        using var health = new ClusterHealth(target.Nodes, options.AdminToken, time);
        using var s3 = new S3Client([target.S3], time);
        await health.WaitAsync(isIdle: false, StartLimit, token);
        string bucket = string.Create(CultureInfo.InvariantCulture, $"faults-{time.GetUtcNow():yyyyMMddHHmmss}");
        S3Answer made = await s3.SendAsync(HttpMethod.Put, $"/{bucket}");
        if (made.Status != HttpStatusCode.OK)
        {
            throw new FaultException($"The bucket {bucket} cannot be made: {made.Describe()}");
        }

        await ReportAsync($"seed {options.Seed}, bucket {bucket}, {target.Nodes.Count} nodes, {options.Length}");
        var objects = new ObjectLoad(s3, bucket, options.Seed, options.LiveBytesMax, _waits, time)
        {
            Pace = options.Pace,
        };
        var names = new NameLoad(s3, bucket, options.Seed, _waits, time) { Pace = options.Pace };
        string? failure = null;
        using (var stop = CancellationTokenSource.CreateLinkedTokenSource(token))
        {
            Task load = Task.WhenAll(objects.RunAsync(stop.Token), names.RunAsync(stop.Token));
            try
            {
                await InjectAsync(health, () => objects.Faults.Count + names.Faults.Count, token);
            }
            catch (FaultException fault)
            {
                failure = fault.Message;
            }

            _waits.Begin("none");
            await stop.CancelAsync();
            await load;
        }

        int lost = 0;
        if (failure is null)
        {
            (lost, failure) = await VerifyAsync(objects, health, token);
        }

        failure ??= _counts.Count == 0 ? "No fault fitted into its time, so it proves nothing: raise --for." : null;
        return new RunReport(
            options.Seed, time.GetElapsedTime(_start), _counts, _waits.Result, objects.Count, lost, names.Operations,
            [.. objects.Faults, .. names.Faults], names.Violations, failure);
    }

    private async Task InjectAsync(ClusterHealth health, Func<int> countFaults, CancellationToken token)
    {
        // A slow start of the cluster must not use up the time for faults.
        long began = time.GetTimestamp();
        int faults = 0;
        foreach (FaultStep step in FaultPlan.Create(options.Seed, target.Nodes, options.Kinds))
        {
            await Task.Delay(step.Quiescence, time, token);
            if (time.GetElapsedTime(began) + step.Length > options.Length)
            {
                return;
            }

            if (step.Kind == FaultKind.Replace)
            {
                // Only one node may lose data at a time, so all others must be in sync first.
                await health.WaitAsync(isIdle: false, RecoveryLimit, token);
            }

            string name = FaultKinds.NameOf(step.Kind) + (step.Nodes.Count > 1 ? " several" : "");
            _counts[name] = _counts.GetValueOrDefault(name) + 1;
            _waits.Begin(name);
            await ReportAsync(step.ToString());
            foreach (string node in step.Nodes)
            {
                await target.BeginAsync(step.Kind, node, token);
            }

            await Task.Delay(step.Length, time, token);
            foreach (string node in step.Nodes)
            {
                await target.EndAsync(step.Kind, node, token);
            }

            if (step.Kind == FaultKind.Replace)
            {
                await health.WaitAsync(isIdle: false, RecoveryLimit, token);
            }

            if (_waits.Silence > SilenceLimit)
            {
                throw new FaultException($"No client has been answered for {_waits.Silence}.");
            }

            if (countFaults() is int now && now > faults)
            {
                await ReportAsync($"      {now - faults} answers that no promise allows");
                faults = now;
            }
        }
    }

    private async Task<(int Lost, string? Failure)> VerifyAsync(
        ObjectLoad objects, ClusterHealth health, CancellationToken token)
    {
        try
        {
            await ReportAsync("no more faults; all copies have to become equal");
            await health.WaitAsync(isIdle: true, RecoveryLimit, token);
        }
        catch (FaultException fault)
        {
            return (await objects.VerifyAsync(new Meter(this), token), fault.Message);
        }

        await ReportAsync("reading every object");
        return (await objects.VerifyAsync(new Meter(this), token), null);
    }

    private Task ReportAsync(string line) => output.WriteLineAsync(Stamp(line));

    private string Stamp(string line) => $"{time.GetElapsedTime(_start):hh\\:mm\\:ss}  {line}";

    /// <summary>Periodically reports how many objects have been read.</summary>
    private sealed class Meter(FaultRun run) : IProgress<int>
    {
        private readonly Lock _gate = new();
        private long _reported = TimeProvider.System.GetTimestamp();

        public void Report(int value)
        {
            lock (_gate)
            {
                if (TimeProvider.System.GetElapsedTime(_reported) < ReportInterval)
                {
                    return;
                }

                _reported = TimeProvider.System.GetTimestamp();
                run.ReportLine($"{value} read");
            }
        }
    }

    private void ReportLine(string line) => output.WriteLine(Stamp(line));
}
