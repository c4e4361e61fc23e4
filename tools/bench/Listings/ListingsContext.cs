using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;

namespace Ambry.Bench.Listings;

/// <summary>The settings and the report of one run of `bench listings`.</summary>
internal sealed record ListingsContext(string Binary, string Folder, bool IsQuick, Report Report)
{
    /// <summary>Starts `ambry dev` on the folder and makes sure that the bucket exists.</summary>
    public async Task<SingleNode> StartAsync(CancellationToken token)
    {
        Directory.CreateDirectory(Folder);
        var node = await SingleNode.StartAsync(Binary, Folder, token);
        await Buckets.CreateAsync(node.Target, BucketClient.Name, token);
        return node;
    }

    /// <summary>Times two loads in turn, so that a noisy machine slows both alike.</summary>
    public async Task CompareAsync(
        string of, string name, Func<Task<double>> plain, Func<Task<double>> heavy, Target? target)
    {
        var rounds = new List<(double Plain, double Heavy)>();
        for (int i = 0; i < (IsQuick ? 1 : 41); i++)
        {
            rounds.Add((await plain(), await heavy()));
        }

        Report.Add(of, $"{name}, without {of}", "ms", rounds.Select(round => round.Plain));
        Report.Add(of, $"{name}, with {of}", "ms", rounds.Select(round => round.Heavy));
        Report.Add(of, $"{name}, with / without", "ratio", rounds.Select(round => round.Heavy / round.Plain), target);
    }

    public static IEnumerable<string> Paths(string prefix, int count) =>
        Enumerable.Range(0, count).Select(number => $"/{BucketClient.Name}/{prefix}{number:D6}");
}
