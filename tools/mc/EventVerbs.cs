using System.Xml.Linq;
using Ambry.S3.Client;

namespace Ambry.Mc;

/// <summary>Connects buckets to the targets of their events. The other rules of a bucket stay as they are.</summary>
internal static class EventVerbs
{
    private const string Name = "notification";
    private const string Filters = "event|events= prefix= suffix=";

    public static readonly Verb[] All =
    [
        new("event add", "ALIAS/BUCKET ARN", AddAsync) { Flags = $"{Filters} ignore-existing|p" },
        new("event list,event ls", "ALIAS/BUCKET [ARN]", ListAsync),
        new("event remove,event rm", "ALIAS/BUCKET [ARN]", RemoveAsync) { Flags = $"{Filters} force" },
    ];

    private static readonly string[] Sides = ["prefix", "suffix"];

    private static async Task AddAsync(Invocation run)
    {
        (Target target, XElement document) = await ReadAsync(run);
        (string arn, XNamespace space) = (run.Arguments[1], document.Name.Namespace);
        string kind = arn.Split(':') switch
        {
            ["arn", _, "sqs", _, _, _] => "Queue",
            ["arn", _, "sns", _, _, _] => "Topic",
            ["arn", _, "lambda", _, _, _, ..] => "CloudFunction",
            _ => throw new CommandException($"'{arn}' is not an ARN like arn:minio:sqs::ID:webhook."),
        };
        if (!run.Has("ignore-existing") || !document.Elements().Any(rule => Matches(run, rule)))
        {
            XElement[] filters =
            [
                .. Sides.Where(side => run.Value(side) is { Length: > 0 }).Select(side =>
                    Element("FilterRule", Element("Name", side), Element("Value", run.Value(side)))),
            ];
            document.Add(Element(
                $"{kind}Configuration",
                EventsOf(run).Select(name => Element("Event", name)),
                filters is [] ? null : Element("Filter", Element("S3Key", filters)),
                Element(kind, arn)));
            await target.PutAsync(Name, document);
        }

        run.Report(
            new { arn, @event = WordsOf(run), prefix = run.Value("prefix") ?? "", suffix = run.Value("suffix") ?? "" },
            $"Successfully added {arn}");

        XElement Element(string name, params object?[] content) => new(space + name, content);
    }

    private static async Task ListAsync(Invocation run)
    {
        foreach (XElement rule in (await ReadAsync(run)).Document.Elements())
        {
            if (ArnOf(rule) is { } arn && (run.Arguments.Count == 1 || run.Arguments[1] == arn))
            {
                (string prefix, string suffix) = (FilterOf(rule, "prefix"), FilterOf(rule, "suffix"));
                run.Report(
                    new { id = rule.Text("Id") ?? "", @event = EventsOf(rule), prefix, suffix, arn },
                    $"{arn}   {string.Join(',', EventsOf(rule))}   Filter: "
                    + (prefix == "" ? "" : $"prefix=\"{prefix}\"") + (suffix == "" ? "" : $"suffix=\"{suffix}\""));
            }
        }
    }

    private static async Task RemoveAsync(Invocation run)
    {
        (Target target, XElement document) = await ReadAsync(run);
        string? arn = run.Arguments.ElementAtOrDefault(1);
        XElement[] rules = [.. document.Elements().Where(rule => arn is null || Matches(run, rule))];
        if (arn is null ? !run.Has("force") : rules is [])
        {
            throw new CommandException(arn is null
                ? "Removing all rules needs --force."
                : "No rule has this ARN with exactly this --event, --prefix and --suffix.");
        }

        rules.Remove();
        await target.PutAsync(Name, document);
        run.Report(new { arn = arn ?? "" }, $"Successfully removed {arn}");
    }

    private static async Task<(Target Target, XElement Document)> ReadAsync(Invocation run)
    {
        Target target = run.Bucket(run.Arguments[0]);
        return (target, await target.S3.ReadDocumentAsync(target.OfBucket(HttpMethod.Get, Name), default));
    }

    /// <summary>MinIO writes its own region into an ARN.</summary>
    private static bool Matches(Invocation run, XElement rule) =>
        WithoutRegion(ArnOf(rule) ?? "").SequenceEqual(WithoutRegion(run.Arguments[1]))
        && EventsOf(rule).ToHashSet().SetEquals(EventsOf(run))
        && Sides.All(side => FilterOf(rule, side) == (run.Value(side) ?? ""));

    private static IEnumerable<string> WithoutRegion(string arn) => arn.Split(':').Where((_, index) => index != 3);

    private static string? ArnOf(XElement rule) =>
        rule.Text("Queue") ?? rule.Text("Topic") ?? rule.Text("CloudFunction");

    private static string FilterOf(XElement rule, string side) => rule.Descendants()
        .FirstOrDefault(one => side.Equals(one.Text("Name"), StringComparison.OrdinalIgnoreCase))?.Text("Value") ?? "";

    private static string[] WordsOf(Invocation run) => (run.Value("event") ?? "put,delete,get").Split(',');

    private static IEnumerable<string> EventsOf(XElement rule) => rule.Children("Event").Select(one => one.Value);

    private static IEnumerable<string> EventsOf(Invocation run) =>
        WordsOf(run).SelectMany<string, string>(word => word switch
        {
            "put" => ["s3:ObjectCreated:*"],
            "delete" => ["s3:ObjectRemoved:*"],
            "get" => ["s3:ObjectAccessed:*"],
            "replica" => ["s3:Replication:*"],
            "ilm" => ["s3:ObjectRestore:*", "s3:ObjectTransition:*"],
            _ => throw new CommandException($"The event '{word}' is not put, delete, get, replica or ilm."),
        });
}
