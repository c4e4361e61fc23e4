using System.Text;
using Ambry.Access;
using Ambry.Access.Acls;
using Ambry.Access.Policies;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Auth;
using Ambry.S3.Requests;

namespace Ambry.Gateway.Authorization;

/// <param name="User">A name that <see cref="IPrincipalDirectory"/> knows, or "anonymous".</param>
/// <param name="Resource">An ARN, "bucket", "bucket/key", the same after "s3://", or "*".</param>
/// <param name="Context">The condition keys of the imagined request.</param>
public sealed record AccessQuestion(string User, string Action, string Resource, ConditionValues Context)
{
    /// <summary>The person of that name, if the caller has found one that the directory of principals lacks.</summary>
    public Principal? Person { get; init; }

    /// <summary>The clause that follows "denied", if that person cannot authenticate.</summary>
    public string? Refusal { get; init; }
}

/// <summary>Decides an imagined request with the gateway's own rules and caches, for operators. Thread safe.</summary>
public sealed class AccessExplainer
{
    private const int PageLengthMax = 100;

    /// <summary>One decision may take its whole budget of some 20 ms, so a count alone is no useful bound.</summary>
    private static readonly TimeSpan PageTimeMax = TimeSpan.FromSeconds(1);

    private readonly IObjectStore _store;
    private readonly ICredentialStore _directory;
    private readonly BucketAccessCache _buckets;
    private readonly GatewayOptions _options;
    private readonly TimeProvider _time;
    private readonly Owners _owners;

    internal AccessExplainer(
        IObjectStore store,
        ICredentialStore directory,
        BucketAccessCache buckets,
        GatewayOptions options,
        TimeProvider time)
    {
        (_store, _directory, _buckets, _options, _time) = (store, directory, buckets, options, time);
        _owners = new Owners(options, directory);
    }

    /// <summary>Returns an explanation, or a sentence that names the fault in the question.</summary>
    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public async Task<(AccessExplanation? Explanation, string? Fault)> ExplainAsync(
        AccessQuestion question, CancellationToken token)
    {
        var who = question.Person ?? FindPrincipal(question.User);
        if (who is { IsServiceAccount: true })
        {
            // Its policy may not be in memory.
            who = (await _directory.FindAsync(question.User, sessionToken: null, token))?.Principal ?? who;
        }

        var ask = new Ask(question.Action, ReadResource(question.Resource));
        var refused = question.Refusal is { } refusal ? (question.User, refusal) : FindRefused(question.User);
        if (Check(ask) is null && refused is var (principal, cause))
        {
            return (new(principal, ask.Action, ask.Resource.ToArn(), IsAllowed: false, cause, [], []), null);
        }

        if ((who is null ? $"there is no account, user, role or access key {question.User}" : Check(ask)) is { } fault)
        {
            return (null, fault);
        }

        var target = await FindTargetAsync(ask, question.Context, token);
        var facts = FactsOf(target, question.Resource, ask);
        var trace = new List<StatementResult>();
        var decision = Decide(who!, ask, target, facts, question.Context, trace);
        var explanation = new AccessExplanation(
            who!.Arn ?? who.Name,
            ask.Action,
            ask.Resource.ToArn(),
            decision.Grant is not null,
            CauseOf(decision, ask.Action),
            trace,
            [.. Describe(target, facts)]);
        return (explanation, null);
    }

    /// <summary>Decides one request for each principal. Returns a page, or the fault in the question.</summary>
    /// <param name="resource">As in <see cref="AccessQuestion"/>.</param>
    /// <param name="mappings">Imagined members of the directory, by name. They follow the stored principals.</param>
    /// <param name="position">The number of principals that earlier pages have examined.</param>
    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public async Task<(AllowedPrincipals? Page, string? Fault)> ListAllowedAsync(
        string action,
        string resource,
        ConditionValues keys,
        IEnumerable<(string Name, Func<Principal?> Create)> mappings,
        int position,
        CancellationToken token)
    {
        var ask = new Ask(action, ReadResource(resource));
        if (Check(ask) is { } fault)
        {
            return (null, fault);
        }

        var target = await FindTargetAsync(ask, keys, token);
        var (found, mapped) = (new List<AllowedPrincipal>(), new List<AllowedPrincipal>());
        var start = _time.GetTimestamp();
        var all = _directory.ListPrincipals().Prepend(Principal.Anonymous.Name)
            .Select(name => (name, new Func<Principal?>(() => FindAdmitted(name)), found))
            .Concat(mappings.Select(one => (one.Name, one.Create, mapped)));
        foreach (var (name, create, list) in all.Skip(position))
        {
            token.ThrowIfCancellationRequested();
            var trace = new List<StatementResult>();
            if (create() is { } who
                && Decide(who, ask, target, FactsOf(target, resource, ask), keys, trace) is { Grant: not null } allowed)
            {
                var policies = trace.Where(one => one.Applies && one.PolicyName != "").Select(one => one.PolicyName);
                list.Add(new AllowedPrincipal(name, who.Name, CauseOf(allowed, action), [.. policies.Distinct()]));
            }

            position++;
            if (found.Count + mapped.Count == PageLengthMax || _time.GetElapsedTime(start) > PageTimeMax)
            {
                return (new AllowedPrincipals(found, $"{position}") { Mappings = mapped }, null);
            }
        }

        return (new AllowedPrincipals(found, NextMarker: null) { Mappings = mapped }, null);
    }

    /// <summary>Decides an imagined request of a known caller. An ARN counts as one of the caller's account.</summary>
    /// <param name="resource">As in <see cref="AccessQuestion"/>.</param>
    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public async Task<bool> IsAllowedAsync(
        Principal who, string action, string resource, ConditionValues keys, CancellationToken token)
    {
        var ask = new Ask(action, ReadResource(resource));
        return Check(ask) is null && IsAllowed(who, action, await FindTargetAsync(ask, keys, token), keys);
    }

    internal bool IsAllowed(Principal who, string action, AccessTarget target, ConditionValues keys)
    {
        var facts = target.ToFacts(context: null, isUpload: false);
        return Decide(who, new Ask(action, target.Resource), target, facts, keys, trace: null).Grant is not null;
    }

    private Principal? FindPrincipal(string name) =>
        name == Principal.Anonymous.Name ? Principal.Anonymous : _directory.FindPrincipal(name);

    private Principal? FindAdmitted(string name) => FindRefused(name) is null ? FindPrincipal(name) : null;

    private (string Principal, string Cause)? FindRefused(string name) =>
        name == Principal.Anonymous.Name ? null : _directory.FindRefused(name, _time.GetUtcNow());

    private Facts FactsOf(AccessTarget target, string resource, Ask ask)
    {
        var facts = target.ToFacts(context: null, isUpload: false);
        if (ask.Resource.Bucket is null && resource.Split(':') is [_, _, _, _, not "" and var number, _, ..])
        {
            facts = facts with
            {
                Owner = _directory.FindPrincipal(number)?.Account ?? number,
                Policy = ask.Action.StartsWith("sts:", StringComparison.OrdinalIgnoreCase)
                    ? _directory.FindTrustPolicy(resource)
                    : null,
            };
        }

        return facts;
    }

    private Decision Decide(
        Principal who, Ask ask, AccessTarget target, Facts facts, ConditionValues keys, List<StatementResult>? trace)
    {
        var account = _owners.Find(facts.Owner ?? who.Account)?.AccountId ?? "";
        var defaults = ConditionValues.OfConnection(_time.GetUtcNow(), address: null, isSecure: true)
            .With("aws:RequestedRegion", _options.Region)
            .With("aws:ResourceAccount", account)
            .With("s3:ResourceAccount", account);
        facts = facts with { Context = new Context(keys, defaults, target) };
        return AccessRules.Decide(who, ask, facts, new AccessState(_options.OwnerId), trace);
    }

    private static string? Check(Ask ask) => ask.Resource.Key.Length > S3Target.KeyLengthMaxBytes
        ? $"a key has at most {S3Target.KeyLengthMaxBytes} bytes"
        : ask.FindFault();

    private static Resource ReadResource(string text)
    {
        var name = text.Split(':', 6) is ["arn", _, "s3", "", "", var rest] ? rest
            : text.StartsWith("s3://", StringComparison.Ordinal) ? text["s3://".Length..]
            : text;
        var parts = name.Split('/', 2);
        return name is "*" or "" ? Resource.Store
            : name.StartsWith("arn:", StringComparison.Ordinal) ? Resource.OfArn(name)
            : new Resource(parts[0], Encoding.UTF8.GetBytes(parts.ElementAtOrDefault(1) ?? ""));
    }

    private static string CauseOf(Decision decision, string action) => decision.Reason switch
    {
        AccessReason.None => Denials.Cause(decision.Denial, action),
        AccessReason.Root => "because the caller is the store's root account",
        AccessReason.IdentityPolicy => "by an identity-based policy",
        AccessReason.ResourcePolicy => "by a resource-based policy",
        AccessReason.Acl => "by an access control list",
        _ => "because an account has full access to its own resources",
    };

    private async Task<AccessTarget> FindTargetAsync(Ask ask, ConditionValues keys, CancellationToken token)
    {
        if (ask.Resource.Bucket is not { } name
            || ask.Action.Equals("s3:CreateBucket", StringComparison.OrdinalIgnoreCase)
            || (await _store.FindBucketAsync(name, token)).Value is not { } bucket)
        {
            return AccessTarget.Unowned(ask.Resource);
        }

        var target = new AccessTarget(bucket, await _buckets.FindAsync(bucket, token), ask.Resource)
        {
            VersionId = keys.Find(new ConditionKey("s3:versionid")) is [var id] ? id : null,
        };
        return ask.Resource.Key.IsEmpty
            ? target
            : target with { Version = (await target.InspectAsync(_store, token)).Value?.Version };
    }

    private IEnumerable<string> Describe(AccessTarget target, Facts facts)
    {
        if (target.Bucket is not { } bucket)
        {
            return target.Resource.Bucket is null ? [] : ["evaluated for a bucket that does not exist yet"];
        }

        string?[] lines =
        [
            $"bucket owner: {_owners.Show(bucket.Owner).DisplayName}; object ownership: {target.Access.Ownership}",
            facts.Policy is null ? "the bucket has no policy" : null,
            facts.Policy == Policy.DenyAll ? "the bucket policy is unreadable and denies everything" : null,
            facts.Block == PublicAccessBlock.None ? null : $"public access block: {facts.Block}",
            !target.Resource.Key.IsEmpty && target.Version is null ? "the object does not exist" : null,
            Describe("bucket", facts.BucketAcl),
            Describe("object", facts.ObjectAcl),
        ];
        return lines.OfType<string>();
    }

    private string? Describe(string kind, Acl? acl) => acl is null
        ? null
        : $"{kind} ACL of {_owners.Show(acl.Owner).DisplayName}: " + string.Join(", ", acl.Grants.Select(grant =>
            $"{(grant.Account == "" ? grant.Grantee : _owners.Show(grant.Account).DisplayName)} {grant.Permission}"));

    private sealed class Context(ConditionValues given, ConditionValues defaults, AccessTarget target) : IRequestContext
    {
        public Forwarding? Forwarding => given.Forwarding;

        public ConditionValue Find(ConditionKey key) =>
            given.Find(key) is { Count: > 0 } value ? value
            : key.Name == "s3:existingobjecttag/" ? key.FindTag(target.Version?.Tags)
            : defaults.Find(key);
    }
}
