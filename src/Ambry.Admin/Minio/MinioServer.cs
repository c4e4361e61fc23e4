using System.Globalization;
using Ambry.Admin.Api;
using Ambry.ClusterMap.Status;
using Ambry.Metadata;

namespace Ambry.Admin.Minio;

/// <summary>The server's state and the buckets' quotas, through the operations of the admin listener.</summary>
internal static class MinioServer
{
    public static readonly MinioOperation[] Operations =
    [
        new("GET info", "ServerInfo", DescribeAsync),
        new("GET get-bucket-quota", "GetBucketQuota", GetQuotaAsync),
        new("PUT set-bucket-quota", "SetBucketQuota", SetQuotaAsync),
    ];

    /// <summary>The first call starts the counters. It reports no objects until they have counted all.</summary>
    private static async Task<object?> DescribeAsync(MinioCall call)
    {
        call.Authorize();
        NodeStatus node = Require(await call.RunAsync(ClusterApi.GetStatus, new NodeRequest()));
        UsageList? usage = (await call.RunAsync(QuotaApi.GetUsage, new NoRequest())).Value;
        if (usage is null && (await call.RunAsync(QuotaApi.CountUsage, new NoRequest())).Status == AdminStatus.Ok)
        {
            usage = (await call.RunAsync(QuotaApi.GetUsage, new NoRequest())).Value;
        }

        StatusSummary status = await call.Process.Monitor.Survey.SummarizeAsync(call.Token);
        Machine[] machines =
            MachinesOf(status, new Machine(call.Host, (long)call.Process.Uptime.TotalSeconds, node.Disks));
        DiskStatus[] disks = [.. machines.SelectMany(machine => machine.Disks)];
        int online = disks.Count(IsOnline);
        return new
        {
            mode = "online",
            buckets = new { count = (await call.Process.Store.ListBucketsAsync(call.Token)).Count },
            objects = new { count = usage?.Buckets.Sum(bucket => bucket.Objects) ?? 0 },
            usage = new { size = usage?.Buckets.Sum(bucket => bucket.Bytes) ?? 0 },
            backend = new
            {
                backendType = "Erasure",
                onlineDisks = online,
                offlineDisks = disks.Length - online,

                // `mc` prints it as EC:N. Here it is the number of disks that may still fail.
                standardSCParity = Math.Max(0, status.Tolerance!.Disks),
                totalSets = new[] { 1 },
                totalDrivesPerSet = new[] { disks.Length },
            },
            servers = machines.Select(machine => DescribeServer(machine, machines)),
        };
    }

    private static bool IsOnline(DiskStatus disk) => disk.State != "failed";

    /// <summary>The summary begins with a node of this process.</summary>
    private static Machine[] MachinesOf(StatusSummary status, Machine own) =>
    [
        own,
        .. status.Nodes.Where(node => node.Machine is not null && node.Machine != status.Nodes[0].Machine).GroupBy(
            node => node.Machine!,
            (name, nodes) => new Machine(
                name,
                nodes.Max(node => node.Report?.UptimeSeconds),
                [.. nodes.SelectMany(node => node.Report?.Disks ?? [new DiskStatus(node.Name, "failed", 0, 0)])])),
    ];

    private static object DescribeServer(Machine node, Machine[] all) => new
    {
        state = node.State,
        endpoint = node.Name,
        uptime = node.UptimeSeconds ?? 0,
        version = $"Ambry.S3 {typeof(MinioServer).Assembly.GetName().Version!.ToString(3)}",
        network = all.DistinctBy(one => one.Name).ToDictionary(one => one.Name, one => one.State),
        poolNumber = 1,
        poolNumbers = new[] { 1 },
        drives = node.Disks.Select((disk, index) => new
        {
            endpoint = disk.MountPath,
            path = disk.MountPath,
            state = IsOnline(disk) ? "ok" : "faulty",
            totalspace = disk.CapacityBytes,
            usedspace = Math.Max(0, disk.CapacityBytes - disk.FreeBytes),
            availspace = disk.FreeBytes,
            local = node == all[0],
            disk_index = index + all.TakeWhile(one => one != node).Sum(one => one.Disks.Count),
        }),
    };

    private static async Task<object?> GetQuotaAsync(MinioCall call)
    {
        call.Authorize();
        return (await FindQuotaAsync(call)).Bytes is { } bytes
            ? new { quota = bytes, size = bytes, quotatype = "hard" }
            : new object();
    }

    /// <summary>A size of 0 lifts the limit. A limit on objects, which MinIO does not have, stays.</summary>
    private static async Task<object?> SetQuotaAsync(MinioCall call)
    {
        call.Authorize();
        MinioQuota wanted = call.Read<MinioQuota>();
        if (!wanted.IsHard || wanted.Rate != 0 || wanted.Requests != 0)
        {
            throw MinioErrors.Invalid("A quota is a hard limit on bytes.");
        }

        string? objects = (await FindQuotaAsync(call)).Objects?.ToString(CultureInfo.InvariantCulture);
        string? bytes = wanted.Bytes == 0 ? null : wanted.Bytes.ToString(CultureInfo.InvariantCulture);
        Require((bytes ?? objects) is null
            ? await call.RunAsync(QuotaApi.RemoveForBucket, new RemoveQuotaRequest(call["bucket"]))
            : await call.RunAsync(QuotaApi.SetForBucket, new SetQuotaRequest(call["bucket"], bytes, objects)));
        return null;
    }

    private static async Task<Quota> FindQuotaAsync(MinioCall call)
    {
        ShardedMetadataStore store = call.Process.Store;
        BucketRecord bucket = await store.FindBucketAsync(call["bucket"], call.Token)
            ?? throw MinioErrors.NoSuchBucket(call["bucket"]);
        return (await store.Quotas.FindLimitedAsync(bucket, call.Token))?.Quota ?? default;
    }

    private static T Require<T>(AdminResult<T> result)
        where T : class =>
        result.Value ?? throw MinioErrors.Of($"XMinioAdmin{result.Status}", (int)result.Status, result.Error!.Message);

    /// <param name="UptimeSeconds">Null if it does not answer.</param>
    private sealed record Machine(string Name, long? UptimeSeconds, IReadOnlyList<DiskStatus> Disks)
    {
        public string State => UptimeSeconds is null ? "offline" : "online";
    }
}
