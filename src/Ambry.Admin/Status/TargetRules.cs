using Ambry.Admin.Api;
using Ambry.Admin.Handlers;
using Ambry.Feed;
using Ambry.Gateway.Events;
using Ambry.Gateway.Replication;

namespace Ambry.Admin.Status;

/// <summary>The findings about the items and the rules of targets, which hold for the whole store. Stateless.</summary>
internal static class TargetRules
{
    private const int DoubtsMax = 20;

    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public static async ValueTask<StatusFinding[]> AskAsync(ProcessView view, CancellationToken token) =>
        view.Node.Targets is not { Feed.IsOn: true } host ? [] :
        [
            .. (await FeedSurvey.TakeAsync(host.Services, token)).Readers.SelectMany(Check),
            .. (await host.Rules.ListAsync(token)).Take(DoubtsMax).Select(Describe),
            .. (await TargetReports.ListEventRulesAsync(host.Services.Metadata, token))
                .Where(one => one.Rule.Events.All(EventNames.IsUnreported)).Take(DoubtsMax)
                .Select(one => DescribeSilent(one.Bucket, one.Rule)),
        ];

    private static StatusFinding Describe(RuleDoubt doubt) => Findings.Attention(
        "replicationRights",
        char.ToUpperInvariant(doubt.Problem[0]) + doubt.Problem[1..],
        $"It keeps running. Remove the rule, or accept it with `ambryctl replication confirm {doubt.Bucket}`.",
        "delegated-work.md#stored-rules");

    private static StatusFinding DescribeSilent(string bucket, NotificationRule rule) => Findings.Attention(
        "unsentEvents",
        $"A rule of {bucket} sends nothing to {rule.Target}: there are no events {rule.Events[0]}",
        "Remove the rule. The access log has the reads.",
        "targets.md#events-that-are-never-sent");

    private static IEnumerable<StatusFinding> Check(ReaderSurvey target)
    {
        if (target.Retrying + target.SetAside > 0)
        {
            yield return Findings.Attention(
                "targetItems",
                $"The target {target.Name} has failed items: {target.Retrying} retrying, {target.SetAside} set aside",
                $"`ambryctl target items {target.Name}` names them. Remove the cause and retry them, or skip them.",
                "failed-items.md");
        }
    }
}
