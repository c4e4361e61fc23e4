using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>The state shared by the `bench s3` cases.</summary>
/// <param name="Binary">The `ambry` that is measured.</param>
/// <param name="Folder">On the disk to measure; deleted at the end.</param>
/// <param name="Length">The duration of one load.</param>
/// <param name="LongLength">The duration of a sustained load.</param>
/// <param name="Keys">The key count for cases that need a large bucket.</param>
internal sealed record S3Context(
    string Binary, string Folder, int Rounds, TimeSpan Length, TimeSpan LongLength, int Keys, Report Report)
{
    public const string Bucket = "bench";

    /// <summary>All loads so far.</summary>
    public List<LoadRow> Loads { get; init; } = [];

    /// <summary>Another `ambry` to compare with.</summary>
    public string? Baseline { get; init; }

    /// <summary>The measured build, and the baseline if there is one.</summary>
    public (string Name, string Binary)[] Builds => Baseline is { } baseline
        ? [("ambry", Binary), ("baseline", baseline)]
        : [("ambry", Binary)];

    /// <summary>How long a load runs before the runtime has optimized its code.</summary>
    public TimeSpan WarmUp { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Whether <see cref="Binary"/> is bound to one core, where only the peers are its measure.</summary>
    public bool IsOneCore { get; init; }

    public string NewFolder(string name) => Directory.CreateDirectory(Path.Combine(Folder, name)).FullName;

    /// <summary>A fresh `ambry dev` with an empty bucket.</summary>
    public async Task<SingleNode> StartAsync(string name, CancellationToken token)
    {
        var node = await SingleNode.StartAsync(Binary, NewFolder(name), token);
        await Buckets.CreateAsync(node.Target, Bucket, token);
        return node;
    }

    public Subject Measured(SingleNode node) =>
        new("ambry", node.Target.Endpoint, node.ProcessId, new UrlSigner(node.Target, TimeProvider.System.GetUtcNow()))
        {
            Admin = node.Admin,
        };
}

/// <summary>One group of figures.</summary>
internal interface IS3Case
{
    string Name { get; }

    Task RunAsync(S3Context context, CancellationToken token);
}

/// <summary>A server under load.</summary>
/// <param name="Signer">Null for a server that checks no signatures.</param>
internal sealed record Subject(string Name, Uri Endpoint, int ProcessId, UrlSigner? Signer)
{
    /// <summary>The admin listener that reports allocations; null for other servers.</summary>
    public Uri? Admin { get; init; }

    /// <summary>The user who sends <see cref="SdkRequests"/> in place of presigned URLs.</summary>
    public S3Target? SdkUser { get; init; }

    /// <summary>The processes behind a gateway.</summary>
    public IReadOnlyList<int> Nodes { get; init; } = [];
}
