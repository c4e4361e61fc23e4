using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.ClusterMap.Planning;

namespace Ambry.Control.Cluster;

/// <summary>`ambryctl tier`: the fast and slow disks of a disk set.</summary>
internal static class TierCommand
{
    private static readonly Option<bool> NoWait = new("--no-wait")
    {
        Description = "Return once the cooling is queued; `ambryctl status` shows its progress.",
    };

    private static readonly Argument<string> Bucket = new("BUCKET") { Description = "The bucket." };

    private static readonly Argument<string?> Tier = new("TIER")
    {
        Description = "slow, fast, or auto to go by the storage class. Without it, the present one is printed.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    [TopLevelVerb("tier")]
    public static Command Create(ControlStreams io) => new("tier", "The fast and slow disks of a disk set.")
    {
        Create(new("status", "Print what each tier holds, and where new objects go."), io, ShowAsync),
        Create(new("flush", "Move all content from the fast disks to the slow ones.") { NoWait }, io, FlushAsync),
        Create(new("bucket", "Print or set where a bucket's new objects begin.") { Bucket, Tier }, io, BucketAsync),
    };

    private static Command Create(
        Command command,
        ControlStreams io,
        Func<ParseResult, ControlStreams, AdminTarget, CancellationToken, Task<int>> run)
    {
        command.Options.Add(AdminTarget.Admin);
        command.Options.Add(ClusterOptions.Token);
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            return await run(parsed, io, target, token);
        });
        return command;
    }

    private static async Task<int> ShowAsync(
        ParseResult parsed, ControlStreams io, AdminTarget target, CancellationToken token)
    {
        if ((await target.CallAsync(StatusApi.Get, new(), token)).Value.Tiers is not { } tiers)
        {
            await target.FailAsync(SetTiers.NoTiers);
            return ControlLine.Failed;
        }

        io.Result.Set("tiers", tiers);
        var table = new TextTable("TIER", "SIZE", "STORED", "FULLEST", "NODES");
        foreach ((string name, TierDisks disks) in new[] { ("fast", tiers.Fast), ("slow", tiers.Slow) })
        {
            table.Add(
                name,
                Formats.Bytes(disks.TotalBytes),
                Formats.Bytes(disks.StoredBytes),
                $"{100 * disks.FillMax:F0} %",
                string.Join(" ", disks.Nodes));
        }

        await table.PrintAsync(io.Output);
        string age = tiers.CoolingAfterSeconds > 0 ? $", or after {tiers.CoolingAfterSeconds} s" : "";
        io.Output.WriteLine(
            $"\n{tiers.Text}\nData cools at {Formats.Bytes(tiers.CoolingBytesPerSecond)} a second when the fast disks "
            + $"need room{age}. Partitions: {tiers.CoolingPartitions} cooling, {tiers.CooledPartitions} cooled.");
        return 0;
    }

    private static async Task<int> FlushAsync(
        ParseResult parsed, ControlStreams io, AdminTarget target, CancellationToken token)
    {
        await LayoutVerbs.PrintAsync(io, (await target.CallAsync(TierApi.Flush, new(), token)).Value, isDryRun: false);
        return parsed.GetValue(NoWait)
            ? 0
            : await new ProgressWatch(io, target).RunAsync(progress => progress.Coolings > 0, token);
    }

    private static async Task<int> BucketAsync(
        ParseResult parsed, ControlStreams io, AdminTarget target, CancellationToken token)
    {
        string name = parsed.GetValue(Bucket)!;
        (BucketTier bucket, _) = parsed.GetValue(Tier) is { } tier
            ? await target.CallAsync(TierApi.SetBucket, new(name, tier), token)
            : await target.CallAsync(TierApi.GetBucket, new(name), token);
        io.Result.Set("bucket", bucket.Bucket);
        io.Result.Set("tier", bucket.Tier);
        io.Output.WriteLine(
            $"{bucket.Bucket}: {bucket.Tier}{(bucket.HasFastDisks ? "" : "; the store has no fast disks yet")}");
        return 0;
    }
}
