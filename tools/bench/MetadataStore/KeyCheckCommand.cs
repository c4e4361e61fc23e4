using System.CommandLine;
using System.Diagnostics;
using Ambry.Bench.Engine;
using Ambry.Objects.Losses;

namespace Ambry.Bench.MetadataStore;

/// <summary>`bench key-check`: one unpaced pass over a sound store, and one after the loss of all content.</summary>
internal static class KeyCheckCommand
{
    private static readonly Option<string> Dir = BenchOptions.Dir();

    private static readonly Option<int[]> Keys = new("--keys")
    {
        Description = "The sizes at which the growing store is checked.",
        DefaultValueFactory = _ => [1_000_000, 10_000_000],
        AllowMultipleArgumentsPerToken = true,
    };

    public static Command Create()
    {
        var command = new Command("key-check", "The cost of the check of keys against their content.") { Dir, Keys };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken token)
    {
        string folder = Directory.CreateDirectory($"{parsed.GetValue(Dir)}/bench-key-check").FullName;
        var report = new Report();
        report.Note(Machine.Describe(folder));
        try
        {
            int filled = 0;
            foreach (int keys in parsed.GetValue(Keys)!.Order())
            {
                await using (CheckedStore filling = await CheckedStore.OpenAsync(folder, "content", token))
                {
                    await filling.FillAsync(filled, keys, token);
                }

                filled = keys;
                await MeasureAsync(report, folder, "content", keys, lost: 0, token);
            }

            await MeasureAsync(report, folder, "empty", filled, lost: filled, token);
            report.Print(Console.Out);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>The store opens anew, so that its own caches are as empty as after a start.</summary>
    private static async Task MeasureAsync(
        Report report, string folder, string disk, int keys, int lost, CancellationToken token)
    {
        await using CheckedStore store = await CheckedStore.OpenAsync(folder, disk, token);
        using var process = Process.GetCurrentProcess();
        (TimeSpan used, long began) = (process.TotalProcessorTime, TimeProvider.System.GetTimestamp());
        LossReport result = await store.CheckAsync(token);
        double seconds = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
        if (result.Count != lost || result.State.Last?.Tally is not { Unknown: 0 } tally || tally.Checked != keys)
        {
            throw new InvalidOperationException($"Expected {lost} of {keys} keys to be lost: {result.State}");
        }

        process.Refresh();
        string name = FormattableString.Invariant($"{keys:N0} keys, {(lost > 0 ? "all" : "none")} lost");
        report.Add(name, "a pass", "s", [seconds]);
        report.Add(name, "processor time", "µs/key", [(process.TotalProcessorTime - used).TotalMicroseconds / keys]);
    }
}
