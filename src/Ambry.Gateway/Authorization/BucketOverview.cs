using System.Text;
using Ambry.Access;
using Ambry.Access.Acls;
using Ambry.Access.Policies;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Gateway.Authorization;

/// <summary>A bucket as one caller may see it. A setting that the caller may not read is false. Immutable.</summary>
/// <param name="Prefixes">Where the caller can work, if it may not list the whole bucket.</param>
public sealed record VisibleBucket(
    string Name, string Owner, DateTimeOffset CreatedAt, bool MayList, IReadOnlyList<string> Prefixes)
{
    /// <summary>"policy" or "ACL"; null for a private bucket.</summary>
    public string? PublicBy { get; init; }

    /// <summary>In the whole bucket, or else in one of the prefixes. A Deny of single keys may still apply.</summary>
    public bool MayRead { get; init; }

    /// <inheritdoc cref="MayRead"/>
    public bool MayWrite { get; init; }

    public bool IsVersioned { get; init; }

    public bool IsLocked { get; init; }

    public bool IsEncrypted { get; init; }

    /// <summary>Null unless the caller may delete, write, or read the versioning.</summary>
    public Keeping? Keeps { get; init; }
}

/// <summary>What becomes of an object that is deleted or overwritten now.</summary>
/// <param name="Seconds">The retention of undo; 0 while it is off or paused.</param>
/// <param name="AffordableSeconds">The shorter retention that a filling disk may impose.</param>
public sealed record Keeping(bool Versions, long Seconds, long? AffordableSeconds);

/// <summary>
/// Lists the buckets that concern a caller: those that ListBuckets would show, and those where a policy lets it work.
/// A bucket of another account appears only to the root, or if a policy ties it to the caller by name. Thread safe.
/// </summary>
public sealed class BucketOverview
{
    /// <summary>Bounds the decisions for one bucket.</summary>
    private const int PrefixesMax = 100;

    private readonly IObjectStore _store;
    private readonly BucketAccessCache _access;
    private readonly AccessExplainer _explainer;
    private readonly Owners _owners;
    private readonly AccessState _state;
    private readonly GatewayOptions _options;

    internal BucketOverview(
        IObjectStore store, BucketAccessCache access, AccessExplainer explainer, Owners owners, GatewayOptions options)
    {
        (_store, _access, _explainer, _owners) = (store, access, explainer, owners);
        (_state, _options) = (new AccessState(options.OwnerId), options);
    }

    /// <param name="keys">The condition keys of the caller's connection.</param>
    /// <param name="name">Null for all buckets.</param>
    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public async Task<IReadOnlyList<VisibleBucket>> ListAsync(
        Principal who, ConditionValues keys, string? name, CancellationToken token)
    {
        var named = who.Policies.Concat(who.SessionPolicies ?? [])
            .SelectMany(one => NamedPrefixes.Find(one.Policy, who)).ToLookup(one => one.Bucket, one => one.Prefix);
        var listsOwn = _explainer.IsAllowed(who, "s3:ListAllMyBuckets", AccessTarget.Unowned(Resource.Store), keys);
        var visible = new List<VisibleBucket>();
        foreach (var bucket in (await _store.ListBucketsAsync(token)).Where(one => name is null || one.Name == name))
        {
            var access = await _access.FindAsync(bucket, token);
            var isOwn = bucket.Owner == who.Account;
            if (isOwn || AccessRules.IsRoot(who, _state) || named.Contains(bucket.Name) || Names(access.Policy, who))
            {
                var seen = Describe(who, keys, bucket, access, named[bucket.Name].Concat(named[null]));
                if (seen.MayList || seen.Prefixes.Count > 0 || (isOwn && listsOwn))
                {
                    visible.Add(seen);
                }
            }
        }

        return visible;
    }

    private static bool Names(Policy? policy, Principal who) =>
        policy?.NamedPrincipals.Any(name => name == who.AccountNumber || name == (who.IssuerArn ?? who.Arn)) == true;

    private static string? FindPublicCause(BucketAccess access) =>
        access.Policy is { IsPublic: true } && !access.Block.HasFlag(PublicAccessBlock.RestrictPublicBuckets) ? "policy"
        : access.Acl is Acl { IsPublic: true } && !access.Block.HasFlag(PublicAccessBlock.IgnorePublicAcls) ? "ACL"
        : null;

    private VisibleBucket Describe(
        Principal who, ConditionValues keys, BucketRecord bucket, BucketAccess access, IEnumerable<string> named)
    {
        bool May(string action, string key = "", ConditionValues? own = null) => _explainer.IsAllowed(
            who, action, new(bucket, access, new Resource(bucket.Name, Encoding.UTF8.GetBytes(key))), own ?? keys);
        bool MayList(string prefix) =>
            May("s3:ListBucket", own: keys.With("s3:prefix", prefix).With("s3:delimiter", "/"));

        var listsAll = May("s3:ListBucket");
        var ofBucket = !listsAll && access.Policy is { } policy ? NamedPrefixes.Find(policy, who) : [];
        string[] prefixes = listsAll ? [] :
        [
            .. named.Concat(ofBucket.Select(one => one.Prefix)).Distinct().Take(PrefixesMax)
                .Where(one => MayList(one) || May("s3:PutObject", one + "*") || May("s3:GetObject", one + "*"))
                .Order(StringComparer.Ordinal),
        ];
        var owner = _owners.Show(bucket.Owner).DisplayName;
        return new VisibleBucket(bucket.Name, owner, bucket.CreatedAt, listsAll, prefixes)
        {
            PublicBy = FindPublicCause(access) is { } cause && May("s3:GetBucketPolicyStatus") ? cause : null,
            MayRead = prefixes.Prepend("").Any(one => May("s3:GetObject", one + "*")),
            MayWrite = prefixes.Prepend("").Any(one => May("s3:PutObject", one + "*")),
            IsVersioned = bucket.Versioning == VersioningMode.Enabled && May("s3:GetBucketVersioning"),
            IsLocked = bucket.HasSetting(BucketSettings.ObjectLock) && May("s3:GetBucketObjectLockConfiguration"),
            IsEncrypted = bucket.HasSetting(BucketSettingNames.Encryption) && May("s3:GetEncryptionConfiguration"),
            Keeps = May("s3:GetBucketVersioning") || May("s3:DeleteBucket") || named.Concat(prefixes).Prepend("")
                .Take(PrefixesMax).Any(one => May("s3:DeleteObject", one + "*") || May("s3:PutObject", one + "*"))
                ? KeepingOf(bucket)
                : null,
        };
    }

    private Keeping KeepingOf(BucketRecord bucket)
    {
        var undo = _options.Undo?.Policy;
        var retention = undo?.Since is null ? TimeSpan.Zero : undo.RetentionOf(bucket);
        return new(
            bucket.Versioning == VersioningMode.Enabled,
            (long)retention.TotalSeconds,
            undo?.Affordable < retention ? (long)undo.Affordable.Value.TotalSeconds : null);
    }
}
