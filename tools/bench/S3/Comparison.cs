using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>The everyday loads by which servers are compared. Each load runs on the servers in turn.</summary>
internal static class Comparison
{
    private const string ListedFolder = "4KiB";

    /// <summary>The objects that the read loads need.</summary>
    public static readonly IReadOnlyList<ObjectSet> Stored =
    [
        new("4 KiB", 4 << 10, Count: 1000, Connections: 32, OfNginx: 0.6),
        new("64 KiB", 64 << 10, Count: 200, Connections: 32, OfNginx: 0.6),
        new("1 MiB", 1 << 20, Count: 50, Connections: 32, OfNginx: 0.7),
        new("64 MiB", 64 << 20, Count: 2, Connections: 4, OfNginx: 0.9),
    ];

    public static IEnumerable<ComparedLoad> Gets => Stored.Select(set => new ComparedLoad(
        new LoadShape($"GET {set.Size}", set.Connections),
        Names.Ask("GET", set.Folder, set.Count),
        OfNginx: set.OfNginx)
    {
        HasNewCode = set == Stored[0],
    });

    public static ComparedLoad List => new(
        new LoadShape("LIST 1,000 keys", 32),
        [new Ask("GET", $"/{S3Context.Bucket}", $"list-type=2&prefix={ListedFolder}%2F")],
        OfPeers: 4);

    public static ComparedLoad SmallPuts =>
        new(new LoadShape("PUT 4 KiB", 32, 4 << 10), Names.Ask("PUT", "small", 20_000), OfPeers: 6);

    public static ComparedLoad MiddlePuts =>
        new(new LoadShape("PUT 1 MiB", 32, 1 << 20), Names.Ask("PUT", "middle", 100), OfPeers: 3)
        {
            HasNewCode = false,
        };

    public static IReadOnlyList<ComparedLoad> Puts => [SmallPuts, MiddlePuts];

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

    /// <summary>Gives the runtime the time to optimize a load's code, which the other servers do not need.</summary>
    public static Task OptimizeAsync(S3Context context, ComparedLoad load, Subject ambry, CancellationToken token)
    {
        var once = context with { Rounds = 1, Loads = [], Length = context.WarmUp };
        return load.HasNewCode ? S3Loads.RunAsync(once, load.Shape, load.Asks, token, ambry) : Task.CompletedTask;
    }

    /// <summary>The ratio of two rates in each round.</summary>
    public static IEnumerable<double> Ratios(LoadRow row, LoadRow other) =>
        row.Samples.Zip(other.Samples, (a, b) => a.Result.PerSecond / b.Result.PerSecond);
}

/// <param name="OfPeers">The target, as a multiple of the fastest other S3 server's rate.</param>
/// <param name="OfNginx">The target, as a multiple of nginx's rate.</param>
internal sealed record ComparedLoad(LoadShape Shape, IReadOnlyList<Ask> Asks, double OfPeers = 1, double OfNginx = 0)
{
    /// <summary>False for a load that follows one with the same requests in another size.</summary>
    public bool HasNewCode { get; init; } = true;
}

/// <summary>Objects of one size, and the number of connections that read them.</summary>
internal sealed record ObjectSet(string Size, int Bytes, int Count, int Connections, double OfNginx)
{
    public string Folder { get; } = Size.Replace(" ", "", StringComparison.Ordinal);

    public IEnumerable<string> Paths => Enumerable.Range(0, Count).Select(number => Names.Of(Folder, number));
}
