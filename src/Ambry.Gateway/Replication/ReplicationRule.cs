using System.Globalization;
using System.Text;
using Ambry.Gateway.Encryption;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.S3.Errors;
using Ambry.S3.Names;
using Ambry.S3.Tags;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Replication;

/// <summary>One rule of a bucket's replication. Layout: docs/formats.md. Immutable.</summary>
/// <param name="Xml">As the client sent it, with an ID.</param>
/// <param name="Bucket">At the target.</param>
public sealed record ReplicationRule(XmlTree Xml, string Target, string Bucket)
{
    private const string StartElement = "Start";
    private const string Markers = "DeleteMarkerReplication";
    private const string Existing = "ExistingObjectReplication";
    private const string Criteria = RuleSwitches.Criteria;

    public string Id => Xml.Require("ID").Text;

    /// <summary>Whether it names its destination as `mc` does.</summary>
    public bool IsMinio =>
        Xml.Require("Destination").Require("Bucket").Text.StartsWith("arn:minio:", StringComparison.Ordinal);

    public bool IsEnabled { get; private init; }

    public int Priority { get; private init; }

    public string Prefix { get; private init; } = "";

    public bool SendsMarkers { get; private init; }

    public bool SendsExisting { get; private init; }

    /// <summary>Whether a client's deletion of a version also deletes its copy.</summary>
    public bool SendsDeletions { get; private init; }

    /// <summary>For each shard, the feed's sequence from which <see cref="SendsDeletions"/> holds.</summary>
    public IReadOnlyList<ulong> DeletionsAfter { get; init; } = [];

    /// <summary>Whether a client's change of a replica's tags or lock is sent.</summary>
    public bool SendsReplicaChanges { get; private init; }

    /// <summary>Like <see cref="DeletionsAfter"/>; empty if it is unknown.</summary>
    public IReadOnlyList<ulong> ReplicaChangesAfter { get; init; } = [];

    /// <summary>Null keeps the class of the source.</summary>
    public string? StorageClass { get; private init; }

    /// <summary>False for a class that AWS's schema lacks, which only some other store may have.</summary>
    public bool HasUsualClass => StorageClass is null or "GLACIER" or "DEEP_ARCHIVE" or "OUTPOSTS" or "SNOW"
        or "EXPRESS_ONEZONE" || StorageClasses.Immediate.Contains(StorageClass);

    /// <summary>The key of replicas of SSE-KMS objects; null for the target's default.</summary>
    public string? KmsKeyId { get; private init; }

    /// <summary>For each shard, the version number above which a version is newer than the rule.</summary>
    public IReadOnlyList<ulong> Start { get; init; } = [];

    /// <summary>Null for a rule that an earlier release has stored.</summary>
    public RuleAuthor? Author { get; init; }

    private byte[] PrefixBytes { get; init; } = [];

    internal IReadOnlyList<KeyValuePair<string, string>> Tags { get; private init; } = [];

    private bool SendsKms { get; init; }

    /// <summary>Whether the rule's filter and age admit a version. Its kind and encryption are not looked at.</summary>
    internal bool Covers(ObjectKey key, ObjectVersion version, int shard) =>
        IsEnabled && key.Span.StartsWith(PrefixBytes) && Tags.All(version.Tags.Contains)
        && (SendsExisting || VersionOrder.IsNewer(version.Number, Start[shard]) || CoveredAtMinio(version));

    private bool CoveredAtMinio(ObjectVersion version) => version.IsImported
        && ReplicationState.Of(version) is { Copies: [_, ..] } state
        && state.Find(ImportedRules.DestinationOf(Target, Bucket)) is not null;

    internal bool Sends(ObjectVersion version) => version.IsDeleteMarker
        ? SendsMarkers
        : SendsKms || Envelope.Of(version.Fields)?.Kind != EncryptionKind.Kms;

    /// <summary>Whether this rule takes over the versions that a former rule has not sent yet.</summary>
    internal bool Continues(ReplicationRule former) =>
        former.IsEnabled && (Target, Bucket) == (former.Target, former.Bucket)
        && (Id == former.Id || (Prefix == former.Prefix && Tags.SequenceEqual(former.Tags)));

    internal ReplicationRule AsEnabled() => this with { IsEnabled = true };

    internal bool MaySend(ReadOnlyMemory<byte> key) => IsEnabled && key.Span.StartsWith(PrefixBytes);

    internal bool Overlaps(string prefix) =>
        Prefix.StartsWith(prefix, StringComparison.Ordinal) || prefix.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Whether the rule is a former one, perhaps disabled. Clients change ids and spelling.</summary>
    internal bool Repeats(ReplicationRule former) => (former.IsEnabled || !IsEnabled)
        && (Target, Bucket, Prefix) == (former.Target, former.Bucket, former.Prefix)
        && (SendsMarkers, SendsExisting, SendsKms) == (former.SendsMarkers, former.SendsExisting, former.SendsKms)
        && (SendsDeletions, SendsReplicaChanges) == (former.SendsDeletions, former.SendsReplicaChanges)
        && (StorageClass, KmsKeyId) == (former.StorageClass, former.KmsKeyId)
        && Tags.Count == former.Tags.Count && Tags.All(former.Tags.Contains);

    /// <summary>Earlier releases cannot read a rule that has either switch on.</summary>
    internal XmlTree ToStored() =>
        (Xml with { Children = [.. Xml.Children, new XmlTree(StartElement, string.Join(' ', Start), [])] })
        .Switch(RuleSwitches.Deletions, isOn: false).Switch(RuleSwitches.ReplicaChanges, isOn: false);

    /// <summary>Restores the switches that <see cref="ToStored"/> has turned off.</summary>
    internal ReplicationRule WithSwitches(ulong[] deletionsAfter, bool sendsReplicaChanges) => this with
    {
        Xml = Xml.Switch(RuleSwitches.Deletions, deletionsAfter.Length > 0)
            .Switch(RuleSwitches.ReplicaChanges, sendsReplicaChanges),
        SendsDeletions = deletionsAfter.Length > 0,
        DeletionsAfter = deletionsAfter,
        SendsReplicaChanges = sendsReplicaChanges,
    };

    internal static ReplicationRule FromStored(XmlTree xml, string role) =>
        Read(xml with { Children = [.. xml.Children.Where(child => child.Name != StartElement)] }, role) with
        {
            Start = [.. xml.Require(StartElement).Text.Split(' ').Select(
                n => ulong.Parse(n, CultureInfo.InvariantCulture))],
        };

    /// <summary>Unknown elements are refused, because a skipped filter would send the whole bucket.</summary>
    /// <exception cref="S3Exception">The rule is invalid, or needs a feature that is not implemented.</exception>
    internal static ReplicationRule Read(XmlTree xml, string role)
    {
        xml.WithOnly(
            "ID",
            "Priority",
            "Status",
            "Filter",
            "Prefix",
            "Destination",
            Markers,
            Existing,
            Criteria,
            RuleSwitches.Deletions);
        var destination = xml.Require("Destination");
        var criteria = xml[Criteria]?.WithOnly(RuleSwitches.Kms, RuleSwitches.ReplicaChanges);
        RefuseUnimplemented(destination);
        var (target, bucket) = ReadDestination(destination.Require("Bucket").Text.Trim(), role);
        var rule = ReadFilter(new ReplicationRule(xml, target, bucket)) with
        {
            IsEnabled = IsOn(xml),
            Priority = int.TryParse(xml["Priority"]?.Text ?? "0", CultureInfo.InvariantCulture, out int priority)
                ? priority
                : throw new S3Exception(S3Errors.MalformedXML, "Priority must be a whole number."),

            // The first form of the document has no Filter, and always replicates delete markers.
            SendsMarkers = xml[Markers] is null ? xml["Filter"] is null : IsOn(xml[Markers]),
            SendsExisting = IsOn(xml[Existing]),
            SendsKms = IsOn(criteria?[RuleSwitches.Kms]),
            SendsDeletions = IsOn(xml[RuleSwitches.Deletions]),
            SendsReplicaChanges = IsOn(criteria?[RuleSwitches.ReplicaChanges]),
            StorageClass = Header(destination["StorageClass"]),
            KmsKeyId = Header(destination["EncryptionConfiguration"]?.WithOnly("ReplicaKmsKeyID")["ReplicaKmsKeyID"]),
        };
        Check(rule.Id.Length <= 255, "An ID has at most 255 characters.");
        Check(xml["Filter"] is null || xml[Markers] is not null, $"{Markers} must be specified with a Filter.");
        Check(
            !rule.SendsMarkers || rule.Tags.Count == 0,
            "Delete marker replication is not supported with a tag filter.");
        Check(!rule.SendsDeletions || rule.Tags.Count == 0, "DeleteReplication is not supported with a tag filter.");
        return rule;
    }

    internal static void Check(bool isValid, string message)
    {
        if (!isValid)
        {
            throw new S3Exception(S3Errors.InvalidRequest, message);
        }
    }

    private static void RefuseUnimplemented(XmlTree destination)
    {
        destination.WithOnly(
            "Bucket",
            "Account",
            "StorageClass",
            "AccessControlTranslation",
            "EncryptionConfiguration",
            "ReplicationTime",
            "Metrics");
        if (IsOn(destination["ReplicationTime"]))
        {
            throw new S3Exception(S3Errors.NotImplemented, "ReplicationTime is not implemented. Disable it.");
        }
    }

    private static (string Target, string Bucket) ReadDestination(string arn, string role)
    {
        var (target, bucket) = arn.Split(':') switch
        {
            ["arn", "aws", "s3", "", "", var name] => (role[(role.LastIndexOf('/') + 1)..], name),
            ["arn", "minio", "replication", _, var id, var name] => (id, name),
            _ => ("", ""),
        };
        return target.Length > 0 && BucketName.IsValid(bucket)
            ? (target, bucket)
            : throw new S3Exception(
                S3Errors.InvalidArgument,
                "The destination must be like arn:aws:s3:::BUCKET, and Role must name a target.");
    }

    private static ReplicationRule ReadFilter(ReplicationRule rule)
    {
        var filter = rule.Xml["Filter"]?.WithOnly("Prefix", "Tag", "And");
        var terms = filter?["And"]?.WithOnly("Prefix", "Tag") ?? filter ?? rule.Xml;
        if (filter is { Children.Count: > 1 } || (filter is not null && rule.Xml["Prefix"] is not null))
        {
            throw new S3Exception(
                S3Errors.MalformedXML, "A rule has a Prefix or a Filter, with its conditions in And.");
        }

        string prefix = terms["Prefix"]?.Text ?? "";
        rule = rule with
        {
            Prefix = prefix,
            PrefixBytes = Encoding.UTF8.GetBytes(prefix),
            Tags = [.. terms.All("Tag").Select(tag => KeyValuePair.Create(
                tag.WithOnly("Key", "Value").Require("Key").Text, tag["Value"]?.Text ?? ""))],
        };
        TagRules.Check(rule.Tags, TagOwner.Object);
        Check(rule.PrefixBytes.Length <= ObjectKey.MaxBytes, "A Prefix has at most 1024 bytes.");
        return rule;
    }

    private static bool IsOn(XmlTree? element) => element?.Require("Status").Text.Trim() switch
    {
        "Enabled" => true,
        "Disabled" or null => false,
        _ => throw new S3Exception(S3Errors.MalformedXML, "Status must be Enabled or Disabled."),
    };

    /// <summary>The value becomes a header of the requests to the target.</summary>
    private static string? Header(XmlTree? element)
    {
        string? text = element?.Text.Trim();
        Check(
            text is not { Length: > 2048 } && !text.AsSpan().ContainsAnyExceptInRange('!', '~'),
            $"{element?.Name} is invalid.");
        return text is "" ? null : text;
    }
}
