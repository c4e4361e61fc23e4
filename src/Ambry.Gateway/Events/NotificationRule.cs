using Ambry.Gateway.Documents;
using Ambry.Metadata.Feed;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Events;

/// <summary>One configuration of a bucket's notifications. Layout: docs/formats.md. Immutable.</summary>
/// <param name="Xml">As the client sent it, with an Id.</param>
public sealed record NotificationRule(
    XmlTree Xml, string Arn, IReadOnlyList<string> Events, string Prefix, string Suffix)
{
    public const string Root = "NotificationConfiguration";

    private const string Binding = "Binding";
    private const int FilterLengthMax = 1024;
    private const int IdLengthMax = 255;

    private readonly KeyFilter _filter = new(Prefix, Suffix, IsOfMinio(Arn));

    public string Id => Xml.Require("Id").Text;

    /// <summary>The form of the ARN chooses the form of the messages.</summary>
    public bool IsMinio => IsOfMinio(Arn);

    /// <summary>The element that has the ARN: Queue, Topic or CloudFunction.</summary>
    internal string Kind => Xml.Name[..^"Configuration".Length];

    /// <summary>The name of the target; empty until the rule is stored.</summary>
    public string Target { get; init; } = "";

    /// <summary>The rule covers the records after this cursor; null until the rule is stored.</summary>
    public FeedCursor? Start { get; init; }

    /// <summary>Set once the rule was removed. It stays stored for the events that are not delivered yet.</summary>
    public FeedCursor? End { get; init; }

    /// <summary>
    /// False in a bucket whose rules are from 0.3.0. Its consumers know a repeated event by its former sequencer.
    /// </summary>
    public bool IsAboveMinio { get; init; }

    /// <summary>Returns the present and the removed rules of a stored document.</summary>
    public static IReadOnlyList<NotificationRule> AllOf(ReadOnlyMemory<byte> stored) =>
    [
        .. from xml in XmlTree.Parse(stored, Root).Children
           let binding = xml.Require(Binding)
           select Read(xml with { Children = [.. xml.Children.Where(child => child.Name != Binding)] }) with
           {
               Target = binding.Require("Target").Text,
               IsAboveMinio = binding["AboveMinio"]?.Text == "true",
               Start = FeedCursor.TryParse(binding.Require("Start").Text),
               End = binding["End"] is { } end ? FeedCursor.TryParse(end.Text) : null,
           },
    ];

    /// <summary>Returns the present rules of another store's document, bound to this feed; null for none.</summary>
    public static ReadOnlyMemory<byte>? Rebind(ReadOnlyMemory<byte> stored, FeedCursor start) =>
        AllOf(stored).Where(rule => rule.End is null).Select(rule => (rule with { Start = start }).ToStored()).ToList()
            is [_, ..] rules
            ? BucketDocument.ToBytes(new XmlTree(Root, "", rules))
            : default(ReadOnlyMemory<byte>?);

    /// <summary>Returns the name of the record's event if this rule asks for it, and else null.</summary>
    public string? Match(FeedRecord record) =>
        record.IsOfVersion && Start?.Covers(record) == false && End?.Covers(record) != false
        && _filter.Matches(record.Key.Span)
            ? EventNames.Match(Events, record, IsMinio)
            : null;

    /// <exception cref="S3Exception">MalformedXML or InvalidArgument.</exception>
    internal static NotificationRule Read(XmlTree xml)
    {
        string destination = xml.Name[..^"Configuration".Length];
        xml.WithOnly("Id", destination, "Event", "Filter");
        var filters = (xml["Filter"]?.WithOnly("S3Key")["S3Key"]?.WithOnly("FilterRule").Children ?? []).ToLookup(
            filter => filter.WithOnly("Name", "Value").Require("Name").Text.Trim(),
            filter => filter["Value"]?.Text ?? "",
            StringComparer.OrdinalIgnoreCase);
        if (filters.FirstOrDefault(named => named.Key.ToLowerInvariant() is not ("prefix" or "suffix")) is { } other)
        {
            throw Invalid("filter rule name must be either prefix or suffix", "FilterRule.Name", other.Key);
        }

        Check(
            filters.All(named => named.Count() == 1),
            "Cannot specify more than one prefix or suffix rule in a filter.");
        Check(filters.All(named => named.First().Length <= FilterLengthMax), "A filter has at most 1024 characters.");
        var rule = new NotificationRule(
            xml,
            xml.Require(destination).Text.Trim(),
            [.. xml.All("Event").Select(name => name.Text.Trim())],
            filters["prefix"].FirstOrDefault(""),
            filters["suffix"].FirstOrDefault(""));
        Check(rule.Id.Length <= IdLengthMax, $"An Id has at most {IdLengthMax} characters.");
        return rule.Events.DefaultIfEmpty("").FirstOrDefault(name => !EventNames.IsKnown(name, rule.IsMinio)) is { } odd
            ? throw Invalid("The event is not supported for notifications", "Event", odd)
            : rule;
    }

    internal static S3Exception Invalid(string message, string field, string value) =>
        new(S3Errors.InvalidArgument, message) { Extras = [new("ArgumentName", field), new("ArgumentValue", value)] };

    internal static void Check(bool isValid, string message)
    {
        if (!isValid)
        {
            throw new S3Exception(S3Errors.InvalidArgument, message);
        }
    }

    /// <summary>Whether both send the same events to the same target.</summary>
    internal bool HasEffectOf(NotificationRule other) =>
        (Target, IsMinio, Prefix, Suffix) == (other.Target, other.IsMinio, other.Prefix, other.Suffix)
        && Events.ToHashSet().SetEquals(other.Events);

    /// <summary>AWS refuses two rules that one event could match.</summary>
    internal bool Overlaps(NotificationRule other) =>
        Events.Any(one => other.Events.Any(two => EventNames.Covers(one, two) || EventNames.Covers(two, one)))
        && (Prefix.StartsWith(other.Prefix, StringComparison.Ordinal)
            || other.Prefix.StartsWith(Prefix, StringComparison.Ordinal))
        && (Suffix.EndsWith(other.Suffix, StringComparison.Ordinal)
            || other.Suffix.EndsWith(Suffix, StringComparison.Ordinal));

    internal XmlTree ToStored()
    {
        XmlTree[] range =
        [
            new("Target", Target, []),
            new("AboveMinio", IsAboveMinio ? "true" : "false", []),
            new("Start", $"{Start}", []),
            new("End", $"{End}", []),
        ];
        return Xml with { Children = [.. Xml.Children, new XmlTree(Binding, "", End is null ? range[..^1] : range)] };
    }

    private static bool IsOfMinio(string arn) => arn.StartsWith("arn:minio:", StringComparison.Ordinal);
}
