using Ambry.Bench.Engine;
using Ambry.Bench.S3;

namespace Ambry.Bench.Peers;

/// <summary>
/// Real clients copy a folder and one large file to new stores of one and four disks, and back at once. The run fails
/// unless each copy equals its source.
/// </summary>
internal sealed class JobsCase(string[] clients, int files, int largeMebibytes) : IS3Case
{
    public string Name => "jobs";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        var (many, large) = (context.NewFolder("many"), context.NewFolder("large"));
        long bytes = await FolderCopies.WriteTreeAsync(
            many, files, (number, random) => random.Next(number % 10 == 0 ? 2 << 20 : 16 << 10), token);
        await FolderCopies.WriteTreeAsync(large, 1, (_, _) => largeMebibytes << 20, token);
        await Tools.SyncAsync(token);
        foreach (int disks in (int[])[1, 4])
        {
            foreach (string client in clients)
            {
                await using var group = new ServerGroup(context);
                if (!group.Has(client))
                {
                    continue;
                }

                List<Server> servers = [];
                foreach (var (name, program) in group.FindPrograms())
                {
                    servers.Add((await group.StartDisksAsync(name, program, disks, token)).Server);
                }

                string of = $"{(disks == 1 ? "one disk" : "four disks")}, {client}";
                await MeasureAsync(
                    context, servers, new($"{of}, {files:N0} files with {bytes >> 20} MiB", client, many), token);
                await MeasureAsync(context, servers, new($"{of}, {largeMebibytes} MiB", client, large), token);
            }
        }
    }

    private static async Task<Sample> CopyAsync(
        S3Context context, Server server, Job job, int round, CancellationToken token)
    {
        string remote = FolderCopies.Remote(job.Client, $"{Path.GetFileName(job.Source)}-{round}");
        string copy = context.NewFolder("copy");
        TimeSpan before = ProcessUse.Of(server.ProcessId).Processor;
        double up = await FolderCopies.CopyAsync(context, job.Client, server.Target, (job.Source, remote), token);
        TimeSpan processor = ProcessUse.Of(server.ProcessId).Processor - before;
        double down = await FolderCopies.CopyAsync(context, job.Client, server.Target, (remote, copy), token);
        await PeerProcess.RunAsync(["diff", "-r", job.Source, copy], token);
        Directory.Delete(copy, recursive: true);
        return new Sample(up, down, processor.TotalSeconds);
    }

    private async Task MeasureAsync(S3Context context, List<Server> servers, Job job, CancellationToken token)
    {
        var samples = servers.ToDictionary(server => server, _ => new List<Sample>());
        for (int round = 0; round < context.Rounds; round++)
        {
            foreach (var server in servers)
            {
                samples[server].Add(await CopyAsync(context, server, job, round, token));
            }
        }

        List<Sample> own = samples[servers[0]];
        Add("up", "s", own.Select(sample => sample.Up));
        Add("down", "s", own.Select(sample => sample.Down));
        foreach (var other in servers.Skip(1))
        {
            var processor = own.Zip(samples[other], (ours, theirs) => ours.Processor / theirs.Processor).ToList();
            Add($"up, speed / {other.Name}", "×", own.Zip(samples[other], (ours, theirs) => theirs.Up / ours.Up));
            Add($"down, speed / {other.Name}", "×", own.Zip(samples[other], (ours, theirs) => theirs.Down / ours.Down));
            Add($"up, processor time / {other.Name}", "×", processor);
            Add($"up, processor time of the first round / {other.Name}", "×", processor.Take(1));
        }

        void Add(string figure, string unit, IEnumerable<double> values) =>
            context.Report.Add(Name, $"{job.Name} {figure}", unit, values.Where(double.IsFinite));
    }

    private sealed record Job(string Name, string Client, string Source);

    /// <summary>Seconds. The processor time is the server's during the upload.</summary>
    private sealed record Sample(double Up, double Down, double Processor);
}
