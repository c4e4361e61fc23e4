using Ambry.Admin.Api;
using Ambry.Admin.Handlers;
using Ambry.Feed;
using Ambry.Feed.Replication;
using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.Gateway.Replication;
using Ambry.Identity.Query;
using Ambry.Metadata;
using Ambry.S3.Names;

namespace Ambry.Admin.Minio;

/// <summary>
/// The remote targets of `mc replicate`. Each is an S3 target for one pair of buckets. An operator's targets are listed
/// where a rule names them, and never changed.
/// </summary>
internal static class MinioRemotes
{
    public const string Action = "SetBucketTarget";

    public static readonly MinioOperation[] Operations =
    [
        new("PUT set-remote-target", Action, SetAsync),
        new("GET list-remote-targets", "GetBucketTarget", ListAsync),
        new("DELETE remove-remote-target", Action, RemoveAsync) { Status = 204 },
    ];

    public static string ArnOf(TargetDefinition target) =>
        $"arn:minio:replication::{target.Name}:{target.Minio!.Destination}";

    public static string ArnOf(ReplicationRule rule) => rule.Xml.Require("Destination").Require("Bucket").Text.Trim();

    public static async Task<List<TargetDefinition>> ListOwnAsync(MinioCall call, BucketRecord bucket) =>
    [
        .. (await call.Targets.Services.Catalog.ListAsync(call.Token))
            .Where(target => target.Minio?.Source == bucket.Id.Value),
    ];

    public static QueryException NotFound() => MinioErrors.Of(
        "XMinioAdminRemoteTargetNotFoundError", 404, "`mc replicate add` has made no such target for this bucket.");

    /// <summary>Checks that the caller could have set all rules for a target. Returns whether it has any.</summary>
    public static async Task<bool> AuthorizeRulesAsync(MinioCall call, string target)
    {
        bool isUsed = false;
        await call.Targets.Feed.CatchUpAsync(call.Token);
        foreach (BucketRecord one in await call.Process.Store.ListBucketsAsync(call.Token))
        {
            var source = await ReplicatedBucket.FindAsync(call.Process.Store, one, call.Token);
            isUsed |= (one.Name == call.Bucket || source?.Names(target) == true)
                && await call.Gateway.InProcess.AuthorizeTargetAsync(call.Requester, one.Name, target, call.Token);
        }

        return isUsed;
    }

    private static async Task<object?> SetAsync(MinioCall call)
    {
        call.Authorize();
        var (feed, bucket) = (call.Targets.Services, await call.RequireBucketAsync());
        Remote wanted = await call.OpenAsync<Remote>();
        Check(call, bucket, wanted);
        List<TargetDefinition> own = await ListOwnAsync(call, bucket);
        TargetDefinition? former = call["update"] == "true"
            ? own.Find(one => ArnOf(one) == wanted.Arn) ?? throw NotFound()
            : own.Find(one => (one.Minio!.Destination, one.Shown["endpoint"]) == (wanted.TargetBucket, wanted.Url));
        string name = former?.Name ?? $"{feed.Ids.NextId()}";
        bool isUsed = await AuthorizeRulesAsync(call, name);

        TargetSettings settings = await MergeAsync(call, bucket, former, wanted);
        MinioOrigin origin = former?.Minio ?? new() { Source = bucket.Id.Value, Destination = wanted.TargetBucket };
        var request = new PutTargetRequest(name, KnownTarget.S3Type, settings.Values);
        TargetDefinition target = await TargetHandlers.CheckAsync(feed, request, settings, call.Token) with
        {
            Minio = origin with
            {
                HealthCheckNanoseconds =
                    Sets(call, "healthcheck") ? wanted.HealthCheckDuration : origin.HealthCheckNanoseconds,
                Resync = isUsed && settings["endpoint"] == former!.Shown["endpoint"] ? origin.Resync : null,
            },
        };
        call.Note = $"target {name} at {target.Shown["endpoint"]}/{origin.Destination}";
        var test = new TargetTest(feed, target with { Variables = settings });
        if (await test.CheckVersioningAsync(origin.Destination!, call.Token) is (var answers, { } fault))
        {
            string code = answers ? "RemoteTargetNotVersionedError" : "XMinioAdminReplicationRemoteConnectionError";
            throw MinioErrors.Of(code, 400, $"The remote bucket cannot be used: {fault}");
        }

        // A target without rules counts as removed, so nothing is assumed to be at its destination.
        await call.DefineAsync(target, settings, isUsed ? former : null);
        return ArnOf(target);
    }

    /// <summary>An update names the parts that it changes.</summary>
    private static bool Sets(MinioCall call, string part) => call["update"] != "true" || call[part] == "true";

    private static void Check(MinioCall call, BucketRecord bucket, Remote wanted)
    {
        string? missing = wanted.ListMissing().FirstOrDefault()
            ?? (!wanted.DisableProxy && call["proxy"] == "true" ? "reads from the destination (--proxy)" : null);
        if (missing is not null)
        {
            throw MinioErrors.NotImplemented($"The bucket replication of Ambry.S3 has no {missing}.");
        }

        if (!BucketName.IsValid(wanted.TargetBucket ?? ""))
        {
            throw MinioErrors.Invalid("The name of the remote bucket is invalid.");
        }

        if (bucket.Versioning != VersioningMode.Enabled)
        {
            throw MinioErrors.Of("ReplicationSourceNotVersionedError", 400, "The source bucket needs versioning.");
        }
    }

    /// <summary>The address and the keys change only together, so a stored secret goes to no other server.</summary>
    private static async Task<TargetSettings> MergeAsync(
        MinioCall call, BucketRecord bucket, TargetDefinition? former, Remote wanted)
    {
        Dictionary<string, string> values = former is null
            ? new() { [TargetSettings.Accounts] = QuotaHandlers.AccountOf(bucket.Owner) }
            : new((await call.Targets.Services.Catalog.OpenAsync(former, call.Token)).Values);
        if (Sets(call, "creds"))
        {
            values = wanted.ToSettings().UnionBy(values, pair => pair.Key).ToDictionary();
        }

        if (Sets(call, "path"))
        {
            values["addressing"] = wanted.Addressing;
        }

        return new TargetSettings(values);
    }

    private static async Task<object?> RemoveAsync(MinioCall call)
    {
        call.Authorize();
        BucketRecord bucket = await call.RequireBucketAsync();
        TargetDefinition? own = (await ListOwnAsync(call, bucket)).Find(one => ArnOf(one) == call["arn"]);
        if (await AuthorizeRulesAsync(call, own?.Name ?? "")
            || (await ListRulesAsync(call)).Any(rule => ArnOf(rule) == call["arn"]))
        {
            throw MinioErrors.Of("XMinioAdminRemoteRemoveDisallowed", 400, "A rule still names this target.");
        }

        // An operator's target has left the bucket with its last rule.
        if (own is not null)
        {
            await call.Targets.Services.RemoveTargetAsync(own.Name, call.Token);
        }

        return null;
    }

    private static async Task<IReadOnlyList<ReplicationRule>> ListRulesAsync(MinioCall call) =>
        (await ReplicatedBucket.FindAsync(call.Process.Store, await call.RequireBucketAsync(), call.Token))?.Rules.All
        ?? [];

    private static async Task<object?> ListAsync(MinioCall call)
    {
        call.Authorize();
        var (rules, all) = (await ListRulesAsync(call), await call.Targets.Services.Catalog.ListAsync(call.Token));
        var named = from rule in rules
                    join target in all on rule.Target equals target.Name
                    where target.Type == KnownTarget.S3Type
                    select (Target: target, rule.Bucket, Arn: ArnOf(rule));
        var own = from target in await ListOwnAsync(call, await call.RequireBucketAsync())
                  select (Target: target, Bucket: target.Minio!.Destination!, Arn: ArnOf(target));
        return await Task.WhenAll(named.UnionBy(own, one => one.Arn).Where(_ => call["type"] is "" or "replication")
            .Select(one => DescribeAsync(call, one.Target, one.Bucket, one.Arn)));
    }

    private static async Task<object> DescribeAsync(MinioCall call, TargetDefinition target, string bucket, string arn)
    {
        var (url, time) = (new Uri(target.Shown["endpoint"]), call.Process.Time);
        long began = time.GetTimestamp();
        bool isOnline = await new TargetTest(call.Targets.Services, target).ListsAsync(bucket, call.Token);
        long latency = isOnline ? (long)time.GetElapsedTime(began).TotalNanoseconds : 0;
        return new
        {
            sourcebucket = call.Bucket,
            endpoint = url.Authority,
            credentials = new { accessKey = target.Shown["access_key"] },
            targetbucket = bucket,
            secure = url.Scheme == Uri.UriSchemeHttps,
            path = target.Shown.GetValueOrDefault("addressing") switch
            {
                "path" => "on",
                "virtual" => "off",
                _ => "auto",
            },
            api = "s3v4",
            arn,
            type = "replication",
            region = target.Shown.GetValueOrDefault("region"),
            replicationSync = false,
            healthCheckDuration = target.Minio?.HealthCheckNanoseconds,
            disableProxy = true,
            resetID = target.Minio?.Resync?.Id,
            resetBeforeDate = target.Minio?.Resync?.Before,
            lastOnline = isOnline ? time.GetUtcNow() : default,
            isOnline,
            latency = new { curr = latency, avg = latency, max = latency },
        };
    }

    internal sealed record Keys(string? AccessKey, string? SecretKey, string? SessionToken);

    internal sealed record Remote(
        string? Arn,
        string? Endpoint,
        bool Secure,
        Keys? Credentials,
        string? TargetBucket,
        string? Region,
        string? Path,
        string? Api,
        string? Type,
        string? StorageClass,
        long BandwidthLimit,
        long HealthCheckDuration,
        bool ReplicationSync,
        bool DisableProxy,
        bool Edge,
        bool EdgeSyncBeforeExpiry,
        bool InsecureTls)
    {
        /// <summary>Without a default port, which only some verbs of `mc` add.</summary>
        public string Url => Uri.TryCreate($"{(Secure ? "https" : "http")}://{Endpoint}", UriKind.Absolute, out var url)
            ? url.AbsoluteUri.TrimEnd('/')
            : "";

        public string Addressing => Path switch { "on" => "path", "off" => "virtual", var other => other ?? "" };

        /// <summary>The address and the keys.</summary>
        public Dictionary<string, string> ToSettings() => new()
        {
            ["endpoint"] = Url,
            ["region"] = Region ?? "",
            ["access_key"] = Credentials?.AccessKey ?? "",
            ["secret_key"] = Credentials?.SecretKey ?? "",
            ["session_token"] = Credentials?.SessionToken ?? "",
        };

        /// <summary>The features that it asks for and this store lacks.</summary>
        public IEnumerable<string> ListMissing() => new[]
        {
            ReplicationSync ? "synchronous mode (--sync)" : null,
            BandwidthLimit != 0 ? "limit of bandwidth (--bandwidth)" : null,
            Edge || EdgeSyncBeforeExpiry ? "edge mode" : null,
            InsecureTls ? "TLS without a check of the certificate" : null,
            StorageClass is { Length: > 0 } ? "storage class of a target; give it to the rule" : null,
            Type is not (null or "" or "replication") || Api is not (null or "" or "s3v4" or "S3v4")
                ? "other type or API of a target"
                : null,
        }.OfType<string>();
    }
}
