using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.Gateway.Replication;
using Ambry.S3.Client;

namespace Ambry.Feed.Replication;

/// <summary>Names the reasons for which a bucket's copies can be incomplete without a failed version.</summary>
internal static class ReplicationWarnings
{
    /// <summary>An operator waits for the answer.</summary>
    private static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(2);

    public static string OfNoVersioning(ReplicationRule rule) =>
        $"the destination {rule.Target}/{rule.Bucket} has no versioning, so it keeps no history: a new version "
        + "replaces the copy, and a delete marker deletes it";

    public static async Task<IEnumerable<string>> ListAsync(
        TargetHost host, ReplicatedBucket source, CancellationToken token)
    {
        var rules = source.Rules.All.Where(rule => rule.IsEnabled).DistinctBy(rule => (rule.Target, rule.Bucket));
        string?[][] found = await Task.WhenAll(rules.Select(rule => CheckAsync(host, source, rule, token)));
        bool isImporting = await host.Services.IsImportingAsync(source.Bucket, token);
        bool missesPeers = host.Services.Sites?.Place is not null
            && source.Rules.All.Any(rule => rule.SendsDeletions || rule.SendsReplicaChanges);
        var doubts = await host.Services.Gateway.InProcess.ReplicationReview.ListAsync(source.Bucket, token);
        return found.SelectMany(warnings => warnings)
            .Concat(doubts.Select(doubt => doubt.Problem))
            .Append(missesPeers ? "deletions of versions and changes of replicas at other sites are not sent" : null)
            .Append(isImporting ? "keys with imported versions wait for the end of the import's run" : null)
            .OfType<string>();
    }

    private static async Task<string?[]> CheckAsync(
        TargetHost host, ReplicatedBucket source, ReplicationRule rule, CancellationToken token)
    {
        FeedServices services = host.Services;
        if (await services.Catalog.FindAsync(rule.Target, token) is not { Type: KnownTarget.S3Type } target
            || !source.Uses(target.ToKnown(services.GatewayOptions.OwnerId)))
        {
            return [$"the target {rule.Target} is not defined for the bucket's account, so nothing is sent to it"];
        }

        return
        [
            host.FaultOf(rule.Target) is { } fault ? $"the target {rule.Target} fails: {fault}" : null,
            S3Target.OmitsTags(target) ? $"the target {rule.Target} has tags=off, so the copies lack tags" : null,
            await AskDestinationAsync(services, target, source.Bucket.Name, rule, token),
        ];
    }

    /// <summary>Keys may lack the right to ask. The ids of the copies then show whether there is versioning.</summary>
    private static async Task<string?> AskDestinationAsync(
        FeedServices services, TargetDefinition target, string source, ReplicationRule rule, CancellationToken token)
    {
        using var objects = new S3Target(services, target);
        var request = new ClientRequest(HttpMethod.Get, rule.Bucket) { Query = [("versioning", "")] };
        var asking = objects.ReadAsync(request, AskLimit, token);
        await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (asking.IsCompletedSuccessfully)
        {
            var (answer, document) = await asking;
            return answer.IsOfThisStore && rule.Bucket == source
                ? $"the destination {rule.Target}/{rule.Bucket} is the bucket itself, here or at another site"
                : document.Text("Status") == "Enabled" ? null : OfNoVersioning(rule);
        }

        return asking.Exception?.InnerException is S3ClientException { Code: "NoSuchBucket" }
            ? $"the destination {rule.Target}/{rule.Bucket} no longer exists"
            : null;
    }
}
