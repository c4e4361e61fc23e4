using Ambry.Access;
using Ambry.Metadata;

namespace Ambry.Gateway.Replication;

/// <summary>Stored replication rules that keep running although they would now be refused.</summary>
/// <param name="Problem">A clause that names the first of the rules and the cause.</param>
public sealed record RuleDoubt(string Bucket, string Target, int Rules, string Problem);

/// <summary>Judges stored replication rules by the present rights of their authors. Thread safe.</summary>
public sealed class RuleReview
{
    private readonly ObjectRules _rules;
    private readonly IPrincipalDirectory _directory;
    private readonly GatewayOptions _options;
    private readonly TimeProvider _time;

    internal RuleReview(ObjectRules rules, IPrincipalDirectory directory, GatewayOptions options, TimeProvider time) =>
        (_rules, _directory, _options, _time) = (rules, directory, options, time);

    /// <summary>Returns at most one doubt for each target.</summary>
    /// <exception cref="IOException">A setting of the bucket cannot be read.</exception>
    public async Task<RuleDoubt[]> ListAsync(BucketRecord bucket, CancellationToken token)
    {
        if (await _rules.Replication.FindAsync(bucket, token) is not { } stored)
        {
            return [];
        }

        var access = await _rules.Access.FindAsync(bucket, token);
        string[] writers = await _rules.Replication.Marks.ListWritersAsync(bucket, token);
        return
        [
            .. from same in stored.All.Where(rule => rule.IsEnabled).GroupBy(rule => rule.Author)
               from found in same.Key is { } author ? OfAuthor(author, same) : OfUnknown(same)
               group found by found.Rule.Target into doubts
               let first = doubts.First()
               select new RuleDoubt(
                   bucket.Name,
                   doubts.Key,
                   doubts.Count(),
                   $"the replication of {bucket.Name} to {doubts.Key}/{first.Rule.Bucket} {first.Cause}"
                   + $" (rule {first.Rule.Id}{(doubts.Count() > 1 ? $" and {doubts.Count() - 1} more" : "")})"),
        ];

        ReplicationRights RightsOf(Principal who) => new(who, bucket, access, new AnyRequest(), _options);

        Found[] OfAuthor(RuleAuthor author, IEnumerable<ReplicationRule> rules) =>
            author.Name == _options.OwnerId ? []
            : author.Find(_directory) is not { } who ? All(rules, $"was set by {author.Name}, which no longer exists")
            : _directory.FindRefused(RuleAuthor.Of(who).Name, _time.GetUtcNow()) is not null
                ? All(rules, $"was set by {author.Name}, which is disabled")
            : RightsOf(who) is var rights && rights.MaySetRules()
                ? Denied(rules, rights, $"was set by {author.Name}, which now")
                : All(rules, $"was set by {author.Name}, which may no longer set it");

        // If all that may set rules may also set these, nothing suggests a borrowed right.
        Found[] OfUnknown(IEnumerable<ReplicationRule> rules) => writers.Length > 0
            ? All(rules, $"has skipped writes that {string.Join(", ", writers)} marked as replicas with a mere s3:*")
            : (from name in _directory.ListPrincipals().Append(Principal.Anonymous.Name)
               let who = name == Principal.Anonymous.Name ? Principal.Anonymous : _directory.FindPrincipal(name)
               where who is not null && !(who.IsUnlimitedAccount && who.Account == bucket.Owner)
               let rights = RightsOf(who)
               where rights.MaySetRules()
               select Denied(rules, rights, $"has no recorded author; {name} could have set it, and"))
                .FirstOrDefault(found => found.Length > 0, []);
    }

    private static Found[] All(IEnumerable<ReplicationRule> rules, string cause) =>
        [.. rules.Select(rule => new Found(rule, cause))];

    private static Found[] Denied(IEnumerable<ReplicationRule> rules, ReplicationRights rights, string subject) =>
    [
        .. from rule in rules
           let missing = rights.FindMissing(rule)
           where missing is not null
           select new Found(rule, $"{subject} lacks {missing}"),
    ];

    private sealed record Found(ReplicationRule Rule, string Cause);

    /// <summary>The author's address and claims are not stored, so conditions on them count as met.</summary>
    private sealed class AnyRequest : IRequestContext
    {
        public ConditionValue Find(ConditionKey key) => ConditionValue.CheckedElsewhere;
    }
}
