using Ambry.Bench.Engine;
using Ambry.Bench.S3;

namespace Ambry.Bench.Peers;

/// <summary>
/// Compares `ambry dev` with the other S3 servers in PATH, and with nginx. Each server takes the writes twice: as it
/// starts by default, and with its syncs turned on.
/// </summary>
internal sealed class PeersCase : IS3Case
{
    private static readonly IPeer[] Peers = [new Minio(), new SeaweedFs(), new Garage()];

    private static readonly Dictionary<string, int> AllocationTargets =
        new() { ["GET 4 KiB"] = 2_000, ["PUT 4 KiB"] = 8_000 };

    public string Name => "peers";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        if (context.IsOneCore)
        {
            context = context with { Binary = await BindAsync(context, token) };
        }

        if (!context.IsOneCore)
        {
            await FirstListings.MeasureAsync(context, Name, token);
        }

        await using var node = await context.StartAsync("ambry", token);
        await using var nginx = await Nginx.TryStartAsync(context.NewFolder("nginx"), token);
        if (nginx is null)
        {
            context.Report.Note("nginx is left out: it is not installed below /usr.");
        }

        var servers = new List<PeerProcess>();
        try
        {
            var peers = await FindAsync(context.Report, token);
            Subject[] usual = [context.Measured(node), .. await StartAsync(context, peers, false, servers, token)];
            await Comparison.FillAsync(node.Target, token);
            foreach (var server in servers)
            {
                // SeaweedFS fails concurrent uploads in its first seconds.
                await server.RetryAsync(() => Comparison.FillAsync(server.Target, token), token);
            }

            Subject[] files = nginx is null ? [] : [await FillAsync(nginx, token)];
            foreach (var load in Comparison.Gets)
            {
                await CompareAsync(context, load, usual, files, token);
            }

            await CompareAsync(context, Comparison.List, usual, [], token);
            Subject[] writers = [.. usual, .. await StartAsync(context, peers, true, servers, token)];
            foreach (var load in Comparison.Puts)
            {
                await CompareAsync(context, load, writers, [], token);
            }

            await DiskLimit.MeasureAsync(context, Name, usual[0], token);
        }
        finally
        {
            await Task.WhenAll(servers.Select(server => server.DisposeAsync().AsTask()));
        }
    }

    /// <summary>Returns a script that runs ambry on one core. 4 MiB is the youngest generation of 8 MiB of cache.
    /// </summary>
    private static async Task<string> BindAsync(S3Context context, CancellationToken token)
    {
        string script = Path.Combine(context.Folder, "one-core");
        string binary = context.Binary.Replace("'", "'\\''", StringComparison.Ordinal);
        await File.WriteAllTextAsync(
            script,
            $"#!/bin/sh\nunset DOTNET_GCgen0size\nDOTNET_GCgen0MaxBudget=400000 exec taskset -c 0 '{binary}' \"$@\"\n",
            token);
        await PeerProcess.RunAsync(["chmod", "+x", script], token);
        context.Report.Note("ambry is bound to one core, with a youngest generation of 4 MiB. The peers are not.");
        return script;
    }

    private static async Task<List<IPeer>> FindAsync(Report report, CancellationToken token)
    {
        var found = new List<IPeer>();
        foreach (var peer in Peers)
        {
            if (!Tools.IsInstalled(peer.Program))
            {
                report.Note($"{peer.Name} is left out: `{peer.Program}` is not in PATH.");
                continue;
            }

            string version = await PeerProcess.RunAsync([peer.Program, peer.VersionArgument], token);
            report.Note($"{peer.Name} (`{version.Split('\n', '(', '[')[0].Trim()}`). {peer.Durability}");
            found.Add(peer);
        }

        return found;
    }

    /// <param name="servers">Receives each process as it starts, so that a failure leaves none running.</param>
    private static async Task<List<Subject>> StartAsync(
        S3Context context, List<IPeer> peers, bool isSynced, List<PeerProcess> servers, CancellationToken token)
    {
        var subjects = new List<Subject>();
        foreach (var peer in peers)
        {
            string folder = context.NewFolder(isSynced ? $"{peer.Program}-synced" : peer.Program);
            var server = await peer.StartAsync(folder, isSynced, token);
            servers.Add(server);
            await peer.PrepareAsync(server, folder, isSynced, token);
            subjects.Add(new Subject(
                isSynced ? $"{peer.Name} with syncs" : peer.Name,
                server.Target.Endpoint,
                server.ProcessId,
                new UrlSigner(server.Target, TimeProvider.System.GetUtcNow())));
        }

        return subjects;
    }

    private static async Task<Subject> FillAsync(Nginx nginx, CancellationToken token)
    {
        foreach (var set in Comparison.Stored)
        {
            await nginx.WriteAsync(set.Paths, S3Loads.Content(set.Bytes), token);
        }

        return nginx.Subject;
    }

    /// <param name="stores">`ambry dev` first, then the other S3 servers.</param>
    /// <param name="files">nginx, where it can serve the load.</param>
    private async Task CompareAsync(
        S3Context context, ComparedLoad load, Subject[] stores, Subject[] files, CancellationToken token)
    {
        await Comparison.OptimizeAsync(context, load, stores[0], token);
        var rows = await Comparison.RunAsync(context, load, [.. stores, .. files], token);
        if (AllocationTargets.TryGetValue(load.Shape.Name, out int bytes))
        {
            var allocated = rows[0].Samples.Select(sample => sample.Allocated);
            context.Report.Add(Name, $"{load.Shape.Name}, allocated", "bytes", allocated, Target.Below(bytes));
        }

        if (rows.Take(stores.Length).Skip(1).MaxBy(row => row.PerSecond) is { } best)
        {
            context.Report.Add(
                Name,
                $"{load.Shape.Name} / the fastest peer, {best.Server}",
                "×",
                Comparison.Ratios(rows[0], best),
                Target.Above(context.IsOneCore ? 1 : load.OfPeers));
        }

        foreach (var other in rows.Skip(stores.Length))
        {
            Target? target = context.IsOneCore ? null : Target.Above(load.OfNginx);
            context.Report.Add(
                Name, $"{load.Shape.Name} / {other.Server}", "×", Comparison.Ratios(rows[0], other), target);
        }
    }
}
