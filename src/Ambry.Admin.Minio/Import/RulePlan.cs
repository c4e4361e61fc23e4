using System.Text.Json;
using System.Xml.Linq;
using Ambry.Feed.Replication;
using Ambry.Feed.Targets;
using Ambry.Gateway.Documents;
using Ambry.Gateway.Events;
using Ambry.Gateway.Replication;
using Ambry.Import.Drives;
using Ambry.Metadata.Feed;

namespace Ambry.Admin.Minio.Import;

/// <summary>
/// Translates one bucket's notification and replication rules, for the plan and for the start. A rule that cannot go
/// on does not hold the others. It needs no store. Not thread safe.
/// </summary>
internal sealed class RulePlan
{
    private readonly string _bucket;
    private readonly DriveRules _source;
    private readonly HashSet<string> _names;

    /// <param name="names">Of all targets of the store. It receives those that this bucket adds.</param>
    public RulePlan(string bucket, DriveRules source, HashSet<string> names)
    {
        (_bucket, _source, _names) = (bucket, source, names);
        Notification = Assemble(BucketDocumentKind.Notification, source.Notification, ToEventRule);
        Replication = Assemble(BucketDocumentKind.Replication, source.Replication, ToReplicaRule);
        Stopped.AddRange(source.Losses.Select(loss => $"The bucket {bucket} differs: {loss}"));
    }

    /// <summary>Null without rules, like the next.</summary>
    public string? Notification { get; }

    public string? Replication { get; }

    /// <summary>The remote targets, with their settings as variables.</summary>
    public List<TargetDefinition> Targets { get; } = [];

    public List<string> Continued { get; } = [];

    public List<string> Stopped { get; } = [];

    /// <summary>Without namespaces, and without the empty elements that MinIO writes.</summary>
    private static XElement Plain(XElement element) => new(
        element.Name.LocalName,
        element.HasElements
            ? element.Elements().Where(one => one.Value is not "" || one.Name.LocalName == "Filter").Select(Plain)
            : element.Value);

    private string? Assemble(BucketDocumentKind kind, XElement? source, Func<XElement, Rule> translate)
    {
        if (source is null)
        {
            return null;
        }

        Rule[] rules = [.. Plain(source).Elements().Where(one => one.HasElements).Select(translate)];
        bool fitsWhole = ImportedRules.FindFault(kind, Write(rules.Where(one => one.Fault is null))) is null;
        List<Rule> kept = [];
        foreach (Rule rule in rules)
        {
            string? fault = rule.Fault ?? (fitsWhole ? null : ImportedRules.FindFault(kind, Write([.. kept, rule])));
            if ((fault ?? AddTarget(rule.Target)) is { } cause)
            {
                Stopped.Add($"The {rule.Name} is not imported: {cause}");
                continue;
            }

            kept.Add(rule);
            Continued.Add($"The {rule.Name}"
                + (rule.Target is null ? "" : "; its deletions wait for 'ambryctl import confirm'"));
            Stopped.AddRange(rule.Losses is [] ? [] : [$"The {rule.Name} has no {string.Join(", no ", rule.Losses)}"]);
        }

        return kept is [] ? null : Write(kept);

        string Write(IEnumerable<Rule> some) =>
            new XElement(source.Name.LocalName, some.Select(one => one.Xml)).ToString(SaveOptions.DisableFormatting);
    }

    /// <summary>Returns why it cannot be added.</summary>
    private string? AddTarget(TargetDefinition? target)
    {
        if (target is null || Targets.Exists(one => one.Name == target.Name))
        {
            return null;
        }

        if (_names.Count >= FeedReader.CountMax && !_names.Contains(target.Name))
        {
            return $"a store has at most {FeedReader.CountMax} targets";
        }

        _names.Add(target.Name);
        Targets.Add(target);
        return null;
    }

    private Rule ToEventRule(XElement xml)
    {
        string arn = xml.Element("Queue")?.Value ?? "";
        string[] events = [.. xml.Elements("Event").Select(one => one.Value)];
        string[] lost = Array.FindAll(events, name => EventNames.IsUnreported(name) || !EventNames.IsKnown(name, true));
        xml.Elements("Event").Where(one => !EventNames.IsKnown(one.Value, isMinio: true)).Remove();
        return new Rule($"notification of {_bucket} to {arn}", xml)
        {
            Losses = [.. lost.Select(name => $"events {name}")],
            Fault = lost.Length == events.Length ? $"there are no events {string.Join(", ", lost)}"
                : arn.Split(':') is [_, _, _, _, var id, var type] && _names.Overlaps([$"{type}-{id}", id]) ? null
                : "this server lacks the target. Set its variables, and start again",
        };
    }

    private Rule ToReplicaRule(XElement xml)
    {
        // Older releases name a bucket's only target as its role.
        string? arn = xml.Parent!.Element("Role")?.Value ?? xml.Element("Destination")?.Element("Bucket")?.Value;
        var rule = new Rule($"replication rule '{xml.Element("ID")?.Value}' of {_bucket}", xml);
        try
        {
            var remote = MinioJson.Read<RemoteList>(_source.Targets)?.Targets?.Find(one => one?.Arn == arn);
            if (remote is null || arn?.Split(':') is not [_, _, _, _, var name, _])
            {
                return rule with { Fault = "MinIO lacks its remote target" };
            }

            TargetDefinition target = ToTarget(name, remote);
            xml.Element("Destination")?.SetElementValue("Bucket", MinioRemotes.ArnOf(target));
            return rule with
            {
                Name = $"{rule.Name} to {remote.Url}/{remote.TargetBucket}",
                Target = target,
                Losses = [.. Adapt(xml), .. remote.ListMissing()],
            };
        }
        catch (Exception fault) when (fault is JsonException or FormatException)
        {
            return rule with
            {
                Fault = fault is FormatException ? fault.Message : "its remote target is encrypted or missing",
            };
        }
    }

    private static TargetDefinition ToTarget(string name, MinioRemotes.Remote remote)
    {
        var settings = new TargetSettings(new Dictionary<string, string>(remote.ToSettings())
        {
            ["addressing"] = remote.Addressing,
        });
        return TargetDefinition.OfVariables(name, S3Target.Type, settings) with
        {
            Id = ImportedRules.IdOf(name),
            Minio = new()
            {
                Destination = remote.TargetBucket,
                HealthCheckNanoseconds = remote.HealthCheckDuration,
                HoldsDeletions = true,
            },
        };
    }

    /// <summary>Returns what the rule loses. MinIO always sends SSE-KMS objects.</summary>
    private static List<string> Adapt(XElement rule)
    {
        const string Criteria = "SourceSelectionCriteria";
        rule.Add(rule.Element(Criteria) is null ? new XElement(Criteria) : null);
        rule.Element(Criteria)!.Add(new XElement("SseKmsEncryptedObjects", new XElement("Status", "Enabled")));
        List<string> losses = rule.Element("ID")?.Value?.StartsWith("site-repl-", StringComparison.Ordinal) == true
            ? ["site replication of users, buckets and settings"]
            : [];
        foreach (string name in (string[])["DeleteMarkerReplication", "DeleteReplication"])
        {
            if (rule.Descendants("Tag").Any() && rule.Element(name)?.Element("Status") is { Value: "Enabled" } status)
            {
                status.Value = "Disabled";
                losses.Add($"{name} with its tag filter");
            }
        }

        return losses;
    }

    private sealed record RemoteList(List<MinioRemotes.Remote?>? Targets);

    /// <param name="Fault">Why it cannot go on; null if nothing is known against that.</param>
    private sealed record Rule(string Name, XElement Xml, string? Fault = null, TargetDefinition? Target = null)
    {
        public string[] Losses { get; init; } = [];
    }
}
