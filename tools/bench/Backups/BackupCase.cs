using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;
using Ambry.Bench.Peers;
using Ambry.Bench.S3;

namespace Ambry.Bench.Backups;

/// <summary>
/// A first and a second backup beside `rclone sync` and restic, all into one MinIO, and the clients' rate beside a
/// backup. restic cannot read a bucket, so it reads the same objects as local files. Each time includes the program's
/// start.
/// </summary>
internal sealed class BackupCase(string name, int objects, int bytes) : IS3Case
{
    private static readonly string[] Rivals = ["rclone", "restic"];

    public string Name => name;

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        if (Rivals.Append("minio").FirstOrDefault(program => !Tools.IsInstalled(program)) is { } missing)
        {
            throw new InvalidOperationException($"{missing} is not installed.");
        }

        string tree = context.NewFolder($"{name}/tree");
        await FolderCopies.WriteTreeAsync(tree, objects, (_, _) => bytes, token);
        await using var node = await context.StartAsync($"{name}/store", token);
        string remote = FolderCopies.Remote("rclone", "tree");
        await FolderCopies.CopyAsync(context, "rclone", node.Target, (tree, remote), token);
        context.Report.Note($"{name}: {objects:N0} objects of {bytes:N0} bytes. A second run follows changes of 1 %.");
        List<Dictionary<string, double[]>> rounds = [];
        for (int round = 0; round < context.Rounds; round++)
        {
            await using var programs = await BackupPrograms.StartAsync(context, node, tree, token);
            string[] order = ["ambry", .. Rivals];
            var seconds = order.ToDictionary(program => program, _ => new double[2]);
            for (int run = 0; run < 2; run++)
            {
                foreach (string program in order)
                {
                    await Tools.SyncAsync(token);
                    seconds[program][run] = await programs.TimeAsync(program, token);
                }

                await ChangeAsync(node, tree, seed: (2 * round) + run + 2, token);
            }

            rounds.Add(seconds);
        }

        Report(context, rounds, 0, "first run");
        Report(context, rounds, 1, "second run");
        await MeasureUnderLoadAsync(context, node, tree, token);
    }

    /// <summary>Nine GETs to one PUT, of 4 KiB.</summary>
    private static async Task<double> LoadAsync(
        S3Context context, SingleNode node, TimeSpan length, CancellationToken token)
    {
        Ask[] asks =
            [.. Enumerable.Range(0, 1000).Select(n => new Ask(n % 10 == 0 ? "PUT" : "GET", Names.Of("load", n)))];
        var once = context with { Rounds = 1, Length = length, Loads = [] };
        var rows = await S3Loads.RunAsync(once, new("mix", 32, 4096), asks, token, context.Measured(node));
        return rows[0].Samples[0].Result is { Errors: 0 } result
            ? result.PerSecond
            : throw new InvalidOperationException("A client's request failed.");
    }

    private void Report(S3Context context, List<Dictionary<string, double[]>> rounds, int run, string title)
    {
        foreach (string program in rounds[0].Keys)
        {
            context.Report.Add(Name, $"{title}, {program}", "s", rounds.Select(round => round[program][run]));
        }

        foreach (string rival in Rivals)
        {
            var ratios = rounds.Select(round => round[rival][run] / round["ambry"][run]);
            context.Report.Add(Name, $"{title}, speed / {rival}", "×", ratios, Target.Above(1));
        }
    }

    private async Task ChangeAsync(SingleNode node, string tree, int seed, CancellationToken token)
    {
        var random = new Random(seed);
        string[] files = [.. Directory.GetFiles(tree, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)];
        random.Shuffle(files);
        byte[] content = new byte[bytes];
        foreach (string file in files.Take(Math.Max(1, objects / 100)))
        {
            random.NextBytes(content);
            await File.WriteAllBytesAsync(file, content, token);
            await Filling.PutAsync(node.Target, [$"/{S3Context.Bucket}/tree{file[tree.Length..]}"], content, token);
        }
    }

    /// <summary>Counts only the seconds of load that end before the backup does, or else the first.</summary>
    private async Task MeasureUnderLoadAsync(S3Context context, SingleNode node, string tree, CancellationToken token)
    {
        var paths = Enumerable.Range(0, 1000).Select(number => Names.Of("load", number));
        await Filling.PutAsync(node.Target, paths, S3Loads.Content(4096), token);
        await LoadAsync(context, node, context.WarmUp, token);
        (List<double> ratios, List<double> seconds) = ([], []);
        for (int round = 0; round < context.Rounds; round++)
        {
            await using var programs = await BackupPrograms.StartAsync(context, node, tree, token);
            double alone = await LoadAsync(context, node, context.Length, token);
            Task<double> backup = programs.TimeAsync("ambry", token);
            List<double> rates = [];
            while (!backup.IsCompleted)
            {
                rates.Add(await LoadAsync(context, node, TimeSpan.FromSeconds(1), token));
            }

            seconds.Add(await backup);
            ratios.Add(rates.Take(Math.Max(1, rates.Count - 1)).Average() / alone);
        }

        context.Report.Add(Name, "first run under load", "s", seconds);
        context.Report.Add(Name, "clients' rate beside it / alone", "×", ratios, Target.Above(0.8));
    }
}
