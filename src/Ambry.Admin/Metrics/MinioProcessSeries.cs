using System.Collections.Frozen;
using System.Diagnostics;
using Ambry.Admin.Status;
using Ambry.Disks.Processes;
using Ambry.S3.Operations;

namespace Ambry.Admin.Metrics;

/// <summary>MinIO's series about the requests and the resources of this process.</summary>
internal static class MinioProcessSeries
{
    private const string Both = "cluster node";

    private static readonly FrozenDictionary<string, string> Apis =
        S3OperationTable.All.Select(row => row.Name).Distinct().ToFrozenDictionary(name => name, name => name switch
        {
            "CreateBucket" => "PutBucket",
            "CreateMultipartUpload" => "NewMultipartUpload",
            "DeleteObjects" => "DeleteMultipleObjects",
            "ListObjects" => "ListObjectsV1",
            "ListParts" => "ListObjectParts",
            "PostObject" => "PostPolicyBucket",
            "UploadPart" => "PutObjectPart",
            "UploadPartCopy" => "CopyObjectPart",
            "GetObjectLockConfiguration" or "PutObjectLockConfiguration" => $"{name[..3]}BucketObjectLockConfig",
            _ => name.Replace("Configuration", "", StringComparison.Ordinal),
        });

    /// <param name="metrics">Has just been rendered, so its observed instruments have values.</param>
    public static void AddTo(MinioScrape scrape, MetricsText metrics, TimeSpan uptime)
    {
        AddRequests(scrape, metrics);
        AddTraffic(scrape, metrics, "received", "recv");
        AddTraffic(scrape, metrics, "sent", "sent");
        if (scrape.Wants("cluster", "system_process_"))
        {
            AddResources(scrape.In("cluster"), uptime);
        }
    }

    private static void AddRequests(MinioScrape scrape, MetricsText metrics)
    {
        var byApi =
            from series in metrics.SeriesOf("ambry_gateway_request_duration_seconds")
            let name = Apis.GetValueOrDefault($"{series.TagOf("operation")}")
            where name is not null
            group (Class: (series.TagOf("status") as int?) / 100, Count: CountOf(series)) by name;
        foreach (var api in byApi)
        {
            (long ofClients, long ofServer) = (Count(4), Count(5));
            var samples = scrape.IsVersion3
                ? scrape.In(Both, ("name", api.Key), ("type", "s3"))
                : scrape.In(Both, ("api", api.Key.ToLowerInvariant()));
            samples.Counter("s3_requests_total", "api_requests_total", api.Sum(one => one.Count))
                .Counter("s3_requests_errors_total", "api_requests_errors_total", ofClients + ofServer)
                .Counter("s3_requests_4xx_errors_total", "api_requests_4xx_errors_total", ofClients)
                .Counter("s3_requests_5xx_errors_total", "api_requests_5xx_errors_total", ofServer);

            long Count(int digit) => api.Where(one => one.Class == digit).Sum(one => one.Count);
        }
    }

    private static long CountOf(MetricSeries histogram)
    {
        var buckets = new long[MetricSeries.Bounds.Length + 1];
        histogram.AddTo(buckets);
        return buckets.Sum();
    }

    private static void AddTraffic(MinioScrape scrape, MetricsText metrics, string way, string shortWay)
    {
        (string, object)[] type = scrape.IsVersion3 ? [("type", "s3")] : [];
        long total = metrics.SumOf($"ambry_gateway_{way}_bytes_total");
        scrape.In(Both, type).Counter($"s3_traffic_{way}_bytes", $"api_requests_traffic_{way}_bytes", total);
        MetricSeries[] peers =
            [.. metrics.SeriesOf("ambry_network_bytes_total").Where(series => Equals(way, series.TagOf("direction")))];
        scrape.In(Both).Counter(
            $"inter_node_traffic_{way}_bytes",
            $"system_network_internode_{shortWay}_bytes_total",
            peers is [] ? null : peers.Sum(series => series.Sum()));
        foreach (MetricSeries series in metrics.SeriesOf($"ambry_gateway_traffic_{way}_bytes_total"))
        {
            if (series.TagOf("scope") is "bucket" && series.TagOf("name") is string name
                && (!scrape.IsVersion3 || scrape.Bucket == name))
            {
                scrape.In("bucket", [("bucket", name), .. type])
                    .Gauge($"bucket_traffic_{way}_bytes", null, series.Sum())
                    .Counter(null, $"bucket_api_traffic_{way}_bytes", series.Sum());
            }
        }
    }

    private static void AddResources(MinioScrape.Samples samples, TimeSpan uptime)
    {
        using var own = Process.GetCurrentProcess();
        long startedAt = new DateTimeOffset(own.StartTime).ToUnixTimeSeconds();
        (double busy, long? filesMax) = (own.TotalProcessorTime.TotalSeconds, LinuxProcess.FindOwnFileLimit());
        samples.Gauge("node_process_starttime_seconds", "system_process_start_time_seconds", startedAt)
            .Gauge("node_process_uptime_seconds", "system_process_uptime_seconds", uptime.TotalSeconds)
            .Counter("node_process_cpu_total_seconds", "system_process_cpu_total_seconds", busy)
            .Gauge("node_process_resident_memory_bytes", "system_process_resident_memory_bytes", own.WorkingSet64)
            .Gauge("node_file_descriptor_open_total", "system_process_file_descriptor_open_total", own.HandleCount)
            .Gauge("node_file_descriptor_limit_total", "system_process_file_descriptor_limit_total", filesMax);
        foreach ((string counter, long value) in LinuxProcess.ReadOwnIo())
        {
            string? name = counter switch
            {
                "rchar" or "wchar" => $"io_{counter}_bytes",
                "read_bytes" or "write_bytes" => $"io_{counter}",
                "syscr" => "syscall_read_total",
                "syscw" => "syscall_write_total",
                _ => null,
            };
            samples.Counter($"node_{name}", $"system_process_{name}", name is null ? null : value);
        }
    }
}
