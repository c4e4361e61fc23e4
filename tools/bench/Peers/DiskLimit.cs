using Ambry.Bench.Engine;
using Ambry.Bench.S3;

namespace Ambry.Bench.Peers;

/// <summary>Alternates PUTs of 1 MiB with dd, which writes through the page cache and past it.</summary>
internal static class DiskLimit
{
    public static async Task MeasureAsync(S3Context context, string name, Subject ambry, CancellationToken token)
    {
        var (load, folder) = (Comparison.MiddlePuts, context.NewFolder("dd"));
        var once = context with { Rounds = 1, Loads = [] };
        var puts = new LoadRow($"{load.Shape.Name}, in turns with dd", ambry.Name, load.Shape.Connections);
        List<(double Puts, double Cached, double Direct)> rounds = [];
        for (int round = 0; round < context.Rounds; round++)
        {
            await Tools.SyncAsync(token);
            string path = Path.Combine(folder, $"{round}-");
            double cached = await DiskCopies.CountAsync(context.Length, number => $"{path}{number}", token);
            var row = (await S3Loads.RunAsync(once, load.Shape, load.Asks, token, ambry))[0];
            double direct = await DiskCopies.CountDirectAsync(context.Length, number => $"{path}d{number}", token);
            rounds.Add((row.PerSecond, cached * DiskCopies.Mebibytes, direct * DiskCopies.Mebibytes));
            puts.Samples.AddRange(row.Samples);
        }

        context.Loads.Add(puts);
        Add("dd conv=fdatasync", round => round.Cached, context.IsOneCore ? null : Target.Above(0.8));
        Add("dd oflag=direct conv=fdatasync", round => round.Direct, target: null);

        void Add(string command, Func<(double Puts, double Cached, double Direct), double> rate, Target? target)
        {
            if (rounds.Exists(round => rate(round) == 0))
            {
                context.Report.Note($"`{command}` failed here.");
                return;
            }

            context.Report.Add(name, $"{command}, new files", "MiB/s", rounds.Select(rate));
            context.Report.Add(
                name, $"{load.Shape.Name} / {command}", "×", rounds.Select(round => round.Puts / rate(round)), target);
        }
    }
}
