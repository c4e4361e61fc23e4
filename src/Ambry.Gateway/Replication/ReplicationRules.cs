using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Ambry.Gateway.Documents;
using Ambry.Gateway.Events;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Replication;

/// <summary>A bucket's replication configuration. Immutable.</summary>
/// <param name="Stamp">Differs whenever the stored document does.</param>
public sealed record ReplicationRules(string Role, IReadOnlyList<ReplicationRule> All, ulong Stamp)
{
    public const string Root = "ReplicationConfiguration";

    public static ReplicationRules FromStored(ReadOnlyMemory<byte> stored)
    {
        var xml = XmlTree.Parse(stored, Root);
        string role = xml.Require("Role").Text;
        ReplicationRule[] rules = [.. xml.All("Rule").Select(rule => ReplicationRule.FromStored(rule, role))];
        foreach (var element in xml.All("Author"))
        {
            var author = new RuleAuthor(element.Require("Name").Text, element.Require("Id").Text);
            foreach (string number in element.Require("Rules").Text.Split(' '))
            {
                int index = int.Parse(number, CultureInfo.InvariantCulture);
                rules[index] = rules[index] with { Author = author };
            }
        }

        foreach (var element in xml.All("Switches"))
        {
            int index = int.Parse(element.Require("Rule").Text, CultureInfo.InvariantCulture);
            rules[index] = (rules[index] with { ReplicaChangesAfter = NumbersOf(element["ReplicaChangesAfter"]) })
                .WithSwitches(NumbersOf(element["DeletionsAfter"]), element.Require("ReplicaChanges").Text == "1");
        }

        return new(role, rules, Hash(stored.Span));
    }

    /// <summary>The value of <see cref="RemoteCopy.Destination"/>.</summary>
    public static ulong DestinationOf(KnownTarget target, string bucket) =>
        Hash(Encoding.UTF8.GetBytes($"{target.Id:n}/{bucket}"));

    /// <summary>The value of <see cref="RemoteCopy.Attributes"/> for a version as it is now.</summary>
    public static ulong AttributesOf(ObjectVersion version) =>
        version.Tags.Count == 0 && ObjectLock.Of(version) == default ? 0 : Hash(
        [
            .. Encoding.UTF8.GetBytes(string.Concat(version.Tags.Select(tag => $"{tag.Key}\0{tag.Value}\0"))),
            .. version.Fields.Find(VersionFields.Lock).GetValueOrDefault().Span,
        ]);

    /// <summary>For each destination, returns the rule with the highest priority, also for a replica.</summary>
    public IEnumerable<ReplicationRule> Select(ObjectKey key, ObjectVersion version, int shard) =>
        FirstOfEach(All.Where(rule => rule.Covers(key, version, shard))).Where(rule => rule.Sends(version));

    /// <summary>The same by the filters alone.</summary>
    public IEnumerable<ReplicationRule> Select(ObjectKey key, IReadOnlyList<KeyValuePair<string, string>> tags) =>
        FirstOfEach(All.Where(rule => rule.MaySend(key.Bytes) && rule.Tags.All(tags.Contains)));

    /// <summary>
    /// The state of a version at each of its destinations. A replica has only those that a resync has given it.
    /// </summary>
    public IEnumerable<(ReplicationRule Rule, RemoteCopy? Copy)> ListCopies(
        ObjectKey key, ObjectVersion version, int shard, Func<string, KnownTarget?> findTarget)
    {
        var state = ReplicationState.Of(version);
        return from rule in state is { Exemption: not null, Copies: [] } ? [] : Select(key, version, shard)
               let copy = findTarget(rule.Target) is { } target ? state.Find(DestinationOf(target, rule.Bucket)) : null
               where state.Exemption is null || copy is not null
               select (rule, copy);
    }

    /// <summary>Returns false if no rule starts above a limit.</summary>
    /// <param name="stored">The document in which none does.</param>
    public bool TryLowerStarts(ulong limit, out ReadOnlyMemory<byte> stored)
    {
        stored = ToStored(rule => rule with { Start = [.. rule.Start.Select(start => Math.Min(start, limit))] });
        return All.Any(rule => rule.Start.Any(start => start > limit));
    }

    /// <summary>The authors and the switches follow the rules, where earlier releases skip them.</summary>
    public ReadOnlyMemory<byte> ToStored(Func<ReplicationRule, ReplicationRule> change)
    {
        var changed = this with { All = [.. All.Select(change)] };
        var xml = changed.ToXml(rule => rule.ToStored());
        var authors =
            from rule in changed.All.Index()
            where rule.Item.Author is not null
            group rule.Index by rule.Item.Author! into own
            select new XmlTree(
                "Author",
                "",
                [new("Name", own.Key.Name, []), new("Id", own.Key.Id, []), new("Rules", string.Join(' ', own), [])]);
        var switches =
            from rule in changed.All.Index()
            where rule.Item.SendsDeletions || rule.Item.SendsReplicaChanges
            select new XmlTree(
                "Switches",
                "",
                [
                    new("Rule", $"{rule.Index}", []),
                    new("DeletionsAfter", string.Join(' ', rule.Item.DeletionsAfter), []),
                    new("ReplicaChanges", rule.Item.SendsReplicaChanges ? "1" : "0", []),
                    new("ReplicaChangesAfter", string.Join(' ', rule.Item.ReplicaChangesAfter), []),
                ]);
        return BucketDocument.ToBytes(xml with { Children = [.. xml.Children, .. authors, .. switches] });
    }

    internal XmlTree ToXml(Func<ReplicationRule, XmlTree> show) =>
        new(Root, "", [new XmlTree("Role", Role, []), .. All.Select(show)]);

    private static IEnumerable<ReplicationRule> FirstOfEach(IEnumerable<ReplicationRule> rules) =>
        rules.GroupBy(rule => (rule.Target, rule.Bucket), (_, same) => same.MaxBy(rule => rule.Priority)!);

    private static ulong[] NumbersOf(XmlTree? element) => Array.ConvertAll(
        element?.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [],
        number => ulong.Parse(number, CultureInfo.InvariantCulture));

    private static ulong Hash(ReadOnlySpan<byte> bytes) => BitConverter.ToUInt64(SHA256.HashData(bytes));
}
