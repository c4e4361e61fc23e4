using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>The everyday loads by which servers are compared. Each load runs on the servers in turn.</summary>
internal static class Comparison
{
    private const string ListedFolder = "4KiB";

    /// <summary>The objects that the read loads need.</summary>
    public static readonly IReadOnlyList<ObjectSet> Stored =
    [
        new("4 KiB", 4 << 10, Count: 1000, Connections: 32),
        new("64 KiB", 64 << 10, Count: 200, Connections: 32),
        new("1 MiB", 1 << 20, Count: 50, Connections: 32),
        new("64 MiB", 64 << 20, Count: 2, Connections: 4),
    ];

    public static IEnumerable<ComparedLoad> Gets => Stored.Select(set => new ComparedLoad(
        new LoadShape($"GET {set.Size}", set.Connections), Names.Ask("GET", set.Folder, set.Count)));

    public static ComparedLoad List => new(
        new LoadShape("LIST 1,000 keys", 32),
        [new Ask("GET", $"/{S3Context.Bucket}", $"list-type=2&prefix={ListedFolder}%2F")]);

    public static IReadOnlyList<ComparedLoad> Puts =>
    [
        new(new LoadShape("PUT 4 KiB", 32, 4 << 10), Names.Ask("PUT", "small", 20_000)),
        new(new LoadShape("PUT 1 MiB", 32, 1 << 20), Names.Ask("PUT", "middle", 100)),
    ];

    public static async Task FillAsync(S3Target target, CancellationToken token)
    {
        foreach (var set in Stored)
        {
            await Filling.PutAsync(target, set.Paths, S3Loads.Content(set.Bytes), token);
        }

        await Tools.SyncAsync(token);
    }

    /// <summary>Runs a load after one round that warms the servers up and is not counted.</summary>
    public static async Task<IReadOnlyList<LoadRow>> RunAsync(
        S3Context context, ComparedLoad load, Subject[] subjects, CancellationToken token)
    {
        await S3Loads.RunAsync(context with { Rounds = 1, Loads = [] }, load.Shape, load.Asks, token, subjects);
        return await S3Loads.RunAsync(context, load.Shape, load.Asks, token, subjects);
    }

    /// <summary>The ratio of two rates in each round.</summary>
    public static IEnumerable<double> Ratios(LoadRow row, LoadRow other) =>
        row.Samples.Zip(other.Samples, (a, b) => a.Result.PerSecond / b.Result.PerSecond);
}

internal sealed record ComparedLoad(LoadShape Shape, IReadOnlyList<Ask> Asks);

/// <summary>Objects of one size, and the number of connections that read them.</summary>
internal sealed record ObjectSet(string Size, int Bytes, int Count, int Connections)
{
    public string Folder { get; } = Size.Replace(" ", "", StringComparison.Ordinal);

    public IEnumerable<string> Paths => Enumerable.Range(0, Count).Select(number => Names.Of(Folder, number));
}
