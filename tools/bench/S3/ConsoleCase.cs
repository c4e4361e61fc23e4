using System.Diagnostics;
using System.Text.Json;
using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>The time until Chromium has drawn a folder of 1,000 keys, in a small bucket and in a large one.</summary>
internal sealed class ConsoleCase : IS3Case
{
    private const string Script = "compat-tests/console/time-folders.mjs";

    public string Name => "console";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        if (Environment.GetEnvironmentVariable("COMPAT_CHROMIUM") is null)
        {
            context.Report.Note("The case 'console' did not run: COMPAT_CHROMIUM must name the browser.");
            return;
        }

        await using SingleNode node = await context.StartAsync(Name, token);
        int filled = 0;
        foreach (int keys in (int[])[Math.Min(10_000, context.Keys / 2), context.Keys])
        {
            var paths = Enumerable.Range(filled, keys - filled).Select(number => Names.Of(Name, number));
            await Filling.PutAsync(node.Target, paths, S3Loads.Content(100), token);
            filled = keys;
            double[][] times = await TimeAsync(node, keys / 1000, token);
            string folder = $"a folder of 1,000 among {keys:N0} keys";
            context.Report.Add(Name, $"{folder}, on the screen", "ms", times.Select(one => one[0]), Target.Below(300));
            context.Report.Add(Name, $"{folder}, with all rows below it", "ms", times.Select(one => one[1]));
        }
    }

    private async Task<double[][]> TimeAsync(SingleNode node, int folders, CancellationToken token)
    {
        var start = new ProcessStartInfo("node", [Script, S3Context.Bucket, $"{Name}/", $"{folders}"])
        {
            RedirectStandardOutput = true,
            Environment =
            {
                ["CONSOLE_URL"] = new Uri(node.Admin, "/console/").AbsoluteUri,
                ["AWS_ENDPOINT_URL"] = node.Target.Endpoint.AbsoluteUri,
                ["AWS_ACCESS_KEY_ID"] = node.Target.AccessKey,
                ["AWS_SECRET_ACCESS_KEY"] = node.Target.SecretKey,
            },
        };
        using Process browser = Process.Start(start)!;
        string output = await browser.StandardOutput.ReadToEndAsync(token);
        await browser.WaitForExitAsync(token);
        return browser.ExitCode == 0
            ? JsonSerializer.Deserialize<double[][]>(output)!
            : throw new InvalidOperationException($"{Script} ended with {browser.ExitCode}.");
    }
}
