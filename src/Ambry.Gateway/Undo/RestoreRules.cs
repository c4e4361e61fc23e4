using Ambry.Access;
using Ambry.Access.Acls;
using Ambry.Access.Policies;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.InProcess;
using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Scanning;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Encryption;
using Ambry.Objects.Undo;
using Ambry.S3.Errors;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Undo;

/// <summary>Applies the rules of a write to the restore of a deleted object. Thread safe.</summary>
public sealed class RestoreRules
{
    private const StringComparison Exactly = StringComparison.Ordinal;

    private readonly InProcessCalls _calls;
    private readonly ObjectRules _rules;
    private readonly Requester _operator;

    internal RestoreRules(InProcessCalls calls, ObjectRules rules, GatewayOptions options)
    {
        (_calls, _rules) = (calls, rules);
        var root = new Principal(PrincipalKind.Account, options.OwnerId, options.OwnerDisplayName);
        _operator = Requester.Worker(root) with { Exemption = PolicyExemption.Whole };
    }

    /// <summary>Returns why an operator cannot change the bucket's objects here; null if that is possible.</summary>
    public Task<string?> CheckBucketAsync(BucketRecord bucket, CancellationToken token) =>
        FindRefusalAsync(BeginAsync(bucket, token));

    /// <summary>Adds what the access settings of its buckets mean for a plan.</summary>
    /// <param name="source">The plan's source; a deleted one with all its settings.</param>
    public async Task<RestorePlan> CompleteAsync(RestorePlan plan, BucketRecord source, CancellationToken token)
    {
        var access = plan.Target is { } target ? await _rules.Access.FindAsync(target, token) : null;
        plan = plan with
        {
            ToPrivate = field => ToPrivate(field, source.Owner),
            IsTargetPublic = access is { Policy.IsPublic: true }
                && !access.Block.HasFlag(PublicAccessBlock.RestrictPublicBuckets),
        };
        if (access is not null && !plan.IsTargetPublic)
        {
            return plan;
        }

        var (before, dates) = await ReadPublicAsync(source, plan.IsSourceDeleted, token);
        var now = plan.Target is null ? before : new PublicReads(access!.Policy, plan.Target.Name);
        if (plan.Target?.Name == source.Name && plan.Target.Id != source.Id)
        {
            // A bucket of the same name stands for its predecessor, and is no target that somebody has chosen.
            var own = (await ReadPublicAsync(plan.Target, isDeleted: false, token)).Dates;
            dates = dates.Change(before, now, own.Since ?? plan.Target.CreatedAt);
        }

        DateTimeOffset?[] lifts = await _rules.Blocks.ListLiftsAsync(source, token);
        return plan with
        {
            PublishesSource = plan.Target is not null && plan.Target.Name != source.Name
                && !now.Possible.All(prefix => before.Possible.Contains(prefix) || before.Possible.Contains("")),
            PublicSince = lifts.Append(dates.Since).Max(),
            PublicSinceOf = key => now.Possible.Any(one => $"{plan.TargetOf(key)}".StartsWith(one, Exactly))
                ? lifts.Append(dates.Of($"{plan.TargetOf(key)}")).Max()
                : null,
        };
    }

    /// <summary>The check of an operator's restore, which no policy binds.</summary>
    /// <param name="isOwnBucket">Whether the target is the objects' bucket, or was restored from it.</param>
    public RestoreCheck ForOperator(BucketRecord target, bool isOwnBucket, CancellationToken token)
    {
        return (source, _) => FindRefusalAsync(RunAsync(source));

        async Task RunAsync(StoredObject source)
        {
            var call = await BeginAsync(target, token);
            bool isOwn = isOwnBucket || source.Path.Bucket == target.Ref;
            if (!isOwn && !source.Version.IsDeleteMarker && !source.Version.IsEncrypted()
                && await _rules.Encryption.Document.FindEffectiveAsync(target, token) is { Algorithm: not null })
            {
                throw new S3Exception(S3Errors.InvalidRequest, "It is unencrypted, and the bucket encrypts objects.");
            }

            // An operator has no customer's key, and a refusal would keep the object from its bucket for good.
            if (!isOwn || Envelope.Of(source.Version.Fields)?.Kind != EncryptionKind.Customer)
            {
                await RequireContentAsync(call, source);
            }
        }
    }

    internal static async Task<string?> FindRefusalAsync(Task check)
    {
        try
        {
            await check;
            return null;
        }
        catch (S3Exception refusal)
        {
            return refusal.Message;
        }
    }

    /// <summary>The master key must be usable, and the bucket's upload check must pass the content.</summary>
    internal async Task RequireContentAsync(OperationCall call, StoredObject source)
    {
        await _rules.Encryption.RequireUsableAsync(call, source.Version.Fields);
        if (UploadChecks.AppliesTo(call) && !source.Version.IsDeleteMarker)
        {
            await _rules.Checks.CheckObjectAsync(call, source, dataKey: null);
        }
    }

    /// <summary>Keeps the object's owner, and the grants to it and to the bucket's owner.</summary>
    private static ReadOnlyMemory<byte> ToPrivate(ReadOnlyMemory<byte> field, string bucketOwner)
    {
        var acl = AclCodec.Read(field.Span, bucketOwner);
        AclGrant[] own = [.. acl.Grants.Where(grant => grant.Account == acl.Owner || grant.Account == bucketOwner)];
        return own.Length == acl.Grants.Count ? field
            : acl.Owner == bucketOwner ? default
            : AclCodec.Write(new(acl.Owner, own), bucketOwner) ?? default;
    }

    /// <param name="isDeleted">The record then has all its settings, and its block stays as it was.</param>
    private async Task<(PublicReads Reads, PublicDates Dates)> ReadPublicAsync(
        BucketRecord bucket, bool isDeleted, CancellationToken token)
    {
        bool isBlocked = isDeleted && bucket.Settings.TryGetValue(BucketSettingNames.PublicAccessBlock, out var block)
            && BlockCodec.Read(block)?.HasFlag(PublicAccessBlock.RestrictPublicBuckets) == true;
        ReadOnlyMemory<byte>? policy = bucket.Settings.TryGetValue(BucketSettingNames.Policy, out var kept)
            ? kept
            : await _rules.Policy.FindStoredAsync(bucket, token);
        return !isBlocked && policy is { } stored && PolicyCodec.Read(stored) is { IsPublic: true } open
            ? (new(open, bucket.Name), PolicyCodec.DatesOf(stored))
            : (new(null, bucket.Name), PublicDates.From(null));
    }

    /// <summary>No rule for an operator depends on the key.</summary>
    private Task<InProcessCall> BeginAsync(BucketRecord bucket, CancellationToken token) =>
        _calls.AuthorizeAsync(_operator, new(S3OperationKind.PutObject, bucket.Name, "restored"), token);
}
