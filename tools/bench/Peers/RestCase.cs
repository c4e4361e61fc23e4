using System.Globalization;
using Ambry.Bench.S3;

namespace Ambry.Bench.Peers;

/// <summary>New stores of one and four disks: the time of their first start, their size, and their cost at rest.
/// </summary>
/// <param name="settling">How long the stores are idle before that is measured. Each round takes an eighth.</param>
internal sealed class RestCase(TimeSpan settling) : IS3Case
{
    private static readonly (string Name, int Disks)[] Shapes = [("one disk", 1), ("four disks", 4)];

    public string Name => "rest";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        await using var group = new ServerGroup(context);
        var programs = group.FindPrograms();
        foreach (var shape in Shapes)
        {
            await TimeStartsAsync(context, programs, shape, token);
        }

        List<(Server Server, string Folder)> stores = [];
        foreach (var (shape, disks) in Shapes)
        {
            foreach (var (name, program) in programs)
            {
                stores.Add(await group.StartDisksAsync($"{shape}, {name}", program, disks, token));
            }
        }

        context.Report.Note($"The stores are idle for {settling.TotalSeconds} s before they are measured.");
        await Task.Delay(settling, token);
        var uses = await Task.WhenAll(stores.Select(store => WatchAsync(store.Server.ProcessId, context, token)));
        foreach (var ((server, folder), use) in stores.Zip(uses))
        {
            string size = (await PeerProcess.RunAsync(["du", "-sk", folder], token)).Split('\t')[0];
            double mebibytes = double.Parse(size, CultureInfo.InvariantCulture) / 1024;
            context.Report.Add(Name, $"{server.Name}: size", "MiB", [mebibytes]);
            context.Report.Add(Name, $"{server.Name}: idle", "% of a core", use.Select(round => round.Percent));
            context.Report.Add(Name, $"{server.Name}: written while idle", "bytes", [use.Sum(round => round.Bytes)]);
        }
    }

    private async Task<List<(double Percent, long Bytes)>> WatchAsync(
        int process, S3Context context, CancellationToken token)
    {
        List<(double, long)> rounds = [];
        TimeSpan length = settling / 8;
        while (rounds.Count < context.Rounds)
        {
            var (processor, bytes) = (ProcessUse.Of(process).Processor, ProcessUse.WrittenBytesOf(process));
            await Task.Delay(length, token);
            processor = ProcessUse.Of(process).Processor - processor;
            rounds.Add((100 * processor / length, ProcessUse.WrittenBytesOf(process) - bytes));
        }

        return rounds;
    }

    /// <summary>An uncounted round first brings the programs into the page cache.</summary>
    private async Task TimeStartsAsync(
        S3Context context,
        (string Name, string Program)[] programs,
        (string Name, int Disks) shape,
        CancellationToken token)
    {
        var seconds = programs.ToDictionary(one => one.Name, _ => new List<double>());
        for (int round = 0; round <= context.Rounds; round++)
        {
            foreach (var (name, program) in programs)
            {
                await using var group = new ServerGroup(context);
                long began = TimeProvider.System.GetTimestamp();
                await group.StartDisksAsync(name, program, shape.Disks, token);
                seconds[name].Add(TimeProvider.System.GetElapsedTime(began).TotalSeconds);
            }
        }

        List<double> own = seconds[programs[0].Name];
        context.Report.Add(Name, $"{shape.Name}: first start", "s", own.Skip(1));
        foreach (var (other, _) in programs.Skip(1))
        {
            var ratios = own.Zip(seconds[other], (ours, theirs) => ours / theirs).Skip(1);
            context.Report.Add(Name, $"{shape.Name}: first start, time / {other}", "×", ratios);
        }
    }
}
