using Ambry.Admin.Api;
using Ambry.Feed;
using Ambry.Feed.Purging;
using Ambry.Feed.Replication;
using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.Metadata;

namespace Ambry.Admin.Handlers;

/// <summary>Describes the targets, with the lag of their readers and the buckets that use them.</summary>
internal static class TargetReports
{
    public const string OfVariables = "variables";

    private const int BucketsMax = 100;

    public static async Task<TargetList> ListAsync(TargetHost host, CancellationToken token)
    {
        FeedServices services = host.Services;
        var defined = (await services.Catalog.ListAsync(token)).ToDictionary(target => target.Name);
        var readers = (await services.Feed.RefreshAsync(token)
            ? (await FeedSurvey.TakeAsync(services, token)).Readers
            : []).ToDictionary(reader => reader.Name);
        var rules = await ListEventRulesAsync(services.Metadata, token);
        ILookup<string, string> users = await FindUsersAsync(services.Metadata, rules, token);
        var unsent = rules.SelectMany(one => one.Rule.Events, (one, name) => (one.Rule.Target, Name: name))
            .Where(use => EventNames.IsUnsent(use.Name)).Distinct().ToLookup(use => use.Target, use => use.Name);
        var denied = (await host.Rules.ListAsync(token))
            .ToLookup(doubt => doubt.Target, doubt => new DeniedRuleLine(doubt.Bucket, doubt.Problem));
        return new TargetList(
            [
                .. from name in defined.Keys.Union(readers.Keys).Order(StringComparer.Ordinal)
                   let target = defined.GetValueOrDefault(name)
                   let reader = readers.GetValueOrDefault(name)
                   select new TargetLine(
                       name,
                       target?.TypeName,
                       target is null ? "unknown" : target.Variables is null ? "stored" : OfVariables,
                       target?.Shown ?? new Dictionary<string, string>(),
                       target is null ? [] : ArnsOf(services, target),
                       [.. users[name].Concat(target is null ? [] : PurgeTarget.BucketsOf(target)).Take(BucketsMax)],
                       reader?.Backlog.Records ?? 0,
                       (long)Math.Max(0, (services.Time.GetUtcNow() - reader?.Backlog.Oldest)?.TotalSeconds ?? 0),
                       reader?.Overruns ?? 0,
                       host.FaultOf(name))
                {
                    Retrying = reader?.Retrying ?? 0,
                    SetAside = reader?.SetAside ?? 0,
                    UnsentEvents = unsent.Contains(name) ? [.. unsent[name]] : null,
                    DeniedRules = denied.Contains(name) ? [.. denied[name].Take(BucketsMax)] : null,
                },
            ],
            [
                .. services.Options.Types.Select(type => new TargetTypeLine(
                    type.Name,
                    [.. type.AllSettings.Select(
                        one => new TargetSettingLine(one.Name, one.Meaning, one.IsRequired, one.IsSecret))])),
            ]);
    }

    public static string[] ArnsOf(FeedServices services, TargetDefinition target)
    {
        var (region, account) = (services.GatewayOptions.Region, services.GatewayOptions.AccountId);
        string id = !target.IsOfMinio ? target.Name : target.Name[(target.Type.Length + 1)..];
        return target.Type == KnownTarget.S3Type
            ? [$"arn:aws:iam::{account}:role/{target.Name}"]
            : target.Type == KnownTarget.PurgeType ? []
            : [$"arn:aws:sqs:{region}:{account}:{target.Name}", $"arn:minio:sqs::{id}:{target.Type}"];
    }

    public static string DescribeRemoval(TargetLine target)
    {
        bool isNamed = target.Buckets.Count > 0 && !target.Settings.ContainsKey(CachedSite.Buckets.Name);
        bool isS3 = target.Type == KnownTarget.S3Type;
        string?[] parts =
        [
            "the target is removed",
            isNamed ? $"the rules of {string.Join(", ", target.Buckets)} still name it" : null,
            isNamed && isS3 ? "their versions count as pending, and do not expire" : null,
            target.Backlog > 0 ? $"its backlog of {target.Backlog} records is dropped" : null,
            target.Backlog > 0 && !isS3
                ? "to send them after all, add it again and run 'ambryctl target replay' while the feed has them"
                : null,
            target.SetAside > 0 && !isS3 ? "its dead letters stay in their bucket" : null,
        ];
        return string.Join("; ", parts.OfType<string>());
    }

    public static async Task<List<(string Bucket, NotificationRule Rule)>> ListEventRulesAsync(
        IMetadataStore store, CancellationToken token)
    {
        List<(string, NotificationRule)> rules = [];
        foreach (BucketRecord bucket in await store.ListBucketsAsync(token))
        {
            if (await store.FindBucketSettingAsync(bucket, BucketSettings.Notification, token) is { } stored)
            {
                rules.AddRange(
                    NotificationRule.AllOf(stored).Where(rule => rule.End is null).Select(rule => (bucket.Name, rule)));
            }
        }

        return rules;
    }

    private static async Task<ILookup<string, string>> FindUsersAsync(
        IMetadataStore store, List<(string Bucket, NotificationRule Rule)> events, CancellationToken token)
    {
        List<(string Target, string Bucket)> uses = [.. events.Select(one => (one.Rule.Target, one.Bucket))];
        foreach (BucketRecord bucket in await store.ListBucketsAsync(token))
        {
            var copies = (await ReplicatedBucket.FindAsync(store, bucket, token))?.Rules.All ?? [];
            uses.AddRange(copies.Select(rule => (rule.Target, bucket.Name)));
        }

        return uses.Distinct().ToLookup(use => use.Target, use => use.Bucket);
    }
}
