using Ambry.Access;
using Ambry.Gateway.Events;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Payload;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Documents;

/// <summary>The replication rules. Deleting them also ends the sending of versions that are pending.</summary>
internal sealed class ReplicationDocument(IBucketStore store, GatewayOptions gateway)
    : CachedDocument<ReplicationRules>(
    store, "replication", BucketSettingNames.Replication, S3Errors.ReplicationConfigurationNotFoundError)
{
    private const int RulesMax = 1000;

    /// <summary>Each version stores its state at every destination.</summary>
    private const int DestinationsMax = 8;

    public ReplicaMarks Marks => field ??= new(Store, this, gateway);

    /// <inheritdoc cref="IPeerSites.Place"/>
    public Guid? SiteGroup => gateway.Sites?.Place?.Group;

    private ITargetDirectory Targets =>
        gateway.Targets ?? throw new S3Exception(S3Errors.NotImplemented, "This gateway has no targets.");

    /// <summary>Returns null, without a look-up, if the bucket has no rules.</summary>
    public async ValueTask<ReplicationStatus?> FindStatusAsync(BucketRecord bucket, CancellationToken token) =>
        gateway.Targets is { } targets && await FindAsync(bucket, token) is { } rules ? new(rules, targets) : null;

    /// <summary>A caller that redirects a target needs the rights of its rules' authors.</summary>
    public async Task<bool> AuthorizeTargetAsync(OperationCall call, string target)
    {
        var rules = (await FindAsync(call.Approved, call.Aborted))?.All.Where(rule => rule.Target == target) ?? [];
        await AuthorizeAsync(call, [.. rules.Select(rule => rule.AsEnabled())]);
        return rules.Any();
    }

    protected override ReplicationRules Parse(ReadOnlyMemory<byte> stored) => ReplicationRules.FromStored(stored);

    protected override Task<ReadOnlyMemory<byte>> ReadAsync(
        OperationCall call, BodyRules rules, GatewayOptions options) =>
        RequestBody.ReadDocumentAsync(call, rules, 2 * BucketSettings.MaxValueBytes);

    protected override async ValueTask<ReadOnlyMemory<byte>?> AcceptAsync(OperationCall call, ReadOnlyMemory<byte> body)
    {
        var asked = Read(body, call.Ids.RequestId);

        // A change that another site has made does not show whether a client or a lifecycle rule caused it.
        if (SiteGroup is not null && asked.All.Any(rule => rule.SendsDeletions || rule.SendsReplicaChanges))
        {
            throw new S3Exception(
                S3Errors.NotImplemented, "A site has no DeleteReplication and no ReplicaModifications. Disable them.");
        }

        await Targets.Feed.CatchUpAsync(call.Aborted);
        var bucket = (await Store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        var former = (await FindAsync(bucket, call.Aborted))?.All ?? [];
        await AuthorizeAsync(call, [.. asked.All.Where(rule => !former.Any(rule.Repeats))]);
        ReplicationRule.Check(
            bucket.Versioning == VersioningMode.Enabled,
            "Versioning must be 'Enabled' on the bucket to apply a replication configuration");
        foreach (var rule in asked.All.DistinctBy(DestinationOf))
        {
            bool isNew = !former.Any(old => DestinationOf(old) == DestinationOf(rule));
            await PrepareAsync(call, rule, isNew && !(NotificationDocument.SkipsTests(call) && rule.HasUsualClass));
        }

        ulong[] now = await Targets.Feed.MarkAsync(call.Aborted);
        ulong[] head = [.. (await Targets.Feed.GetHeadAsync(call.Aborted)).Positions.Select(one => one.Sequence)];
        var stored = asked.ToStored(rule => rule with
        {
            Start = former.FirstOrDefault(rule.Continues)?.Start ?? now,
            DeletionsAfter = !rule.SendsDeletions ? []
                : former.FirstOrDefault(old => old.SendsDeletions && rule.Continues(old))?.DeletionsAfter ?? head,
            ReplicaChangesAfter = !rule.SendsReplicaChanges ? []
                : former.FirstOrDefault(old => old.SendsReplicaChanges && rule.Continues(old))?.ReplicaChangesAfter
                    ?? head,
            Author = former.FirstOrDefault(rule.Repeats) is { } same ? same.Author : RuleAuthor.Of(call.Caller),
        });
        ReplicationRule.Check(
            stored.Length <= BucketSettings.MaxValueBytes, "A bucket's replication rules may take at most 256 KiB.");
        return stored;
    }

    protected override ReadOnlyMemory<byte> Show(
        OperationCall call, BucketRecord bucket, ReadOnlyMemory<byte>? stored) =>
        stored is { } value ? ToBytes(ReplicationRules.FromStored(value).ToXml(rule => rule.Xml)) : default;

    private static (string, string, string?, bool) DestinationOf(ReplicationRule rule) =>
        (rule.Target, rule.Bucket, rule.StorageClass, rule.SendsDeletions);

    internal static ReplicationRules Read(ReadOnlyMemory<byte> body, string uniqueText)
    {
        var xml = XmlTree.Parse(body, ReplicationRules.Root).WithOnly("Role", "Rule");
        string role = xml["Role"]?.Text.Trim() ?? "";
        ReplicationRule[] rules =
            [.. xml.All("Rule").Select((rule, i) => rule.ReadRule(i, one =>
                ReplicationRule.Read(RuleSwitches.FromMinioGo(one).WithDefault("ID", $"{uniqueText}-{i + 1}"), role)))];
        if (rules.Length is 0 or > RulesMax)
        {
            throw new S3Exception(S3Errors.MalformedXML, $"A replication configuration has 1 to {RulesMax} rules.");
        }

        ReplicationRule[] ranked = [.. rules.Where(rule => rule.Xml["Priority"] is not null)];
        ReplicationRule.Check(rules.DistinctBy(rule => rule.Id).Count() == rules.Length, "Rule Id must be unique");
        ReplicationRule.Check(
            ranked.DistinctBy(rule => rule.Priority).Count() == ranked.Length, "Found duplicate priority");
        ReplicationRule.Check(
            rules.DistinctBy(rule => (rule.Target, rule.Bucket)).Count() <= DestinationsMax,
            $"A bucket has at most {DestinationsMax} destinations.");
        return new ReplicationRules(role, rules, Stamp: 0);
    }

    /// <summary>Precedes the tests of the destinations, which already use the targets' keys.</summary>
    private async ValueTask AuthorizeAsync(OperationCall call, ReplicationRule[] changed)
    {
        var (who, rights) = (call.Caller, ReplicationRights.Of(call, gateway));
        if (changed.Select(rights.FindMissing).FirstOrDefault(right => right is not null) is { } missing)
        {
            throw new S3Exception(
                S3Errors.AccessDenied,
                call.Owner == call.BucketOwner ? $"User: {who.Arn ?? who.Name} lacks {missing}" : Denials.Plain);
        }

        // Accounts that share a target must not overwrite each other's copies.
        var buckets = call.Owner == gateway.OwnerId ? [] : await Store.ListBucketsAsync(call.Aborted);
        var wanted = changed.ToLookup(rule => (rule.Target, rule.Bucket), rule => rule.Prefix);
        foreach (var other in buckets.Where(one => one.Owner != call.BucketOwner))
        {
            foreach (var rule in (await FindAsync(other, call.Aborted))?.All ?? [])
            {
                if (wanted[(rule.Target, rule.Bucket)].Any(rule.Overlaps)
                    && (await Targets.FindAsync(rule.Target, call.Aborted))?.Admits(call.BucketOwner) == true)
                {
                    throw new S3Exception(
                        S3Errors.AccessDenied, $"Another account replicates to these keys of {rule.Bucket}.");
                }
            }
        }
    }

    private async ValueTask PrepareAsync(OperationCall call, ReplicationRule rule, bool tests)
    {
        if (await Targets.FindAsync(rule.Target, call.Aborted) is not { Type: KnownTarget.S3Type } target
            || !target.Admits(call.BucketOwner))
        {
            throw new S3Exception(
                S3Errors.InvalidArgument,
                "Role must name an S3 target that an operator has defined for the bucket's account.")
            {
                Extras = [new("ArgumentName", "Role"), new("ArgumentValue", rule.Target)],
            };
        }

        if (tests && await Targets.FindFaultAsync(call.Approved, rule, call.Aborted) is { } fault)
        {
            throw new S3Exception(rule.HasUsualClass ? S3Errors.InvalidRequest : S3Errors.MalformedXML, fault);
        }

        await Targets.PrepareAsync(target, call.Aborted);
    }
}
