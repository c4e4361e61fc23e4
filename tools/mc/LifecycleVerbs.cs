using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Xml;
using System.Xml.Linq;
using Ambry.S3.Client;

namespace Ambry.Mc;

/// <summary>Edits a bucket's lifecycle rules. The server checks them.</summary>
internal static class LifecycleVerbs
{
    private const string Name = "lifecycle";
    private const string Root = "LifecycleConfiguration";

    public static readonly Verb[] All =
    [
        new("ilm rule add,ilm add", "TARGET", AddAsync)
        {
            Flags = "prefix= tags= size-lt= size-gt= expire-days|expiry-days= "
                + "expire-delete-marker|expired-object-delete-marker "
                + "noncurrent-expire-days|noncurrentversion-expiration-days= "
                + "noncurrent-expire-newer|newer-noncurrentversions-expiration=",
        },
        new("ilm rule list,ilm rule ls,ilm ls", "ALIAS/BUCKET", run => ShowAsync(run, isWhole: false)),
        new("ilm rule export,ilm export", "ALIAS/BUCKET", run => ShowAsync(run, isWhole: true)),
        new("ilm rule import,ilm import", "ALIAS/BUCKET", ImportAsync),
        new("ilm rule remove,ilm rule rm,ilm rm", "ALIAS/BUCKET", RemoveAsync) { Flags = "id= all force" },
    ];

    private static async Task AddAsync(Invocation run)
    {
        Target target = run.Bucket(run.Arguments[0]);
        string id = RandomNumberGenerator.GetHexString(20, lowercase: true);
        var rule = Group(
            "Rule",
            Field("ID", id),
            Field("Status", "Enabled"),
            FilterOf(run, run.Value("prefix") ?? target.Key),
            Group(
                "Expiration",
                Field("Days", run.Value("expire-days")),
                Field("ExpiredObjectDeleteMarker", run.Has("expire-delete-marker") ? "true" : null)),
            Group(
                "NoncurrentVersionExpiration",
                Field("NoncurrentDays", run.Value("noncurrent-expire-days")),
                Field("NewerNoncurrentVersions", run.Value("noncurrent-expire-newer"))));
        List<XElement> rules;
        try
        {
            rules = await ReadAsync(target);
        }
        catch (S3ClientException refusal) when (refusal.Code == "NoSuchLifecycleConfiguration")
        {
            rules = [];
        }

        await target.PutAsync(Name, new XElement(Root, rules, rule));
        run.Report(
            new { target = run.Arguments[0], id }, $"Lifecycle configuration rule added with ID `{id}` to {target}.");
    }

    private static XElement FilterOf(Invocation run, string prefix)
    {
        XElement? all = Group(
            "And",
            [
                Field("Prefix", prefix == "" ? null : prefix),
                .. (run.Value("tags")?.Split('&') ?? []).Select(tag => tag.Split('=', 2)).Select(
                    tag => Group("Tag", Field("Key", tag[0]), Field("Value", tag.ElementAtOrDefault(1) ?? ""))),
                Field("ObjectSizeGreaterThan", SizeOf(run, "size-gt")),
                Field("ObjectSizeLessThan", SizeOf(run, "size-lt")),
            ]);
        return new XElement("Filter", all?.Elements().ToList() is [var only] ? only : all);
    }

    /// <summary>1MB is 1,000,000 bytes, and 1MiB 1,048,576.</summary>
    private static string? SizeOf(Invocation run, string flag)
    {
        if (run.Value(flag)?.ToLowerInvariant().TrimEnd('b') is not { } text)
        {
            return null;
        }

        (int step, text) = text is [.. var start, 'i'] ? (1024, start) : (1000, text);
        int power = "kmgt".IndexOf(text.LastOrDefault(), StringComparison.Ordinal) + 1;
        string digits = (power > 0 ? text[..^1] : text).Trim();
        return double.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double number)
            && double.IsFinite(number)
                ? $"{(long)(number * Math.Pow(step, power))}"
                : throw new CommandException($"--{flag} must be a size like 1MiB.");
    }

    private static async Task ShowAsync(Invocation run, bool isWhole)
    {
        JsonArray rules = [.. (await ReadAsync(run.Bucket(run.Arguments[0]))).Select(ToJson)];
        var config = new JsonObject { ["Rules"] = rules };
        run.Report(
            new { target = run.Arguments[0], config },
            isWhole ? [config.ToJsonString()] : rules.Select(rule => rule!.ToJsonString()));
    }

    private static async Task ImportAsync(Invocation run)
    {
        Target target = run.Bucket(run.Arguments[0]);
        var config = JsonElement.Parse((await run.Output.Terminal.Input.ReadToEndAsync()).TrimStart('\uFEFF'));
        await target.PutAsync(Name, config.ValueKind == JsonValueKind.Object
            ? ToXml(Root, config).Single()
            : throw new CommandException("The input must be like {\"Rules\": [...]}."));
        run.Report(new { target = run.Arguments[0] }, $"Lifecycle configuration imported successfully to `{target}`.");
    }

    private static async Task RemoveAsync(Invocation run)
    {
        (Target target, string? id, bool all) = (run.Bucket(run.Arguments[0]), run.Value("id"), run.Has("all"));
        if (all ? !run.Has("force") || id is not null : id is null)
        {
            throw new CommandException("Give either --id, or --all and --force.");
        }

        List<XElement> rules = await ReadAsync(target);
        if (rules.RemoveAll(rule => all || rule.Text("ID") == id) == 0)
        {
            throw new CommandException($"`{target}` has no rule '{id}'.");
        }

        if (rules is [])
        {
            await target.S3.SendAsync(target.OfBucket(HttpMethod.Delete, Name), default);
        }
        else
        {
            await target.PutAsync(Name, new XElement(Root, rules));
        }

        run.Report(
            new { id = id ?? "", target = run.Arguments[0], all },
            all ? $"Rules for `{target}` removed." : $"Rule ID `{id}` from target {target} removed.");
    }

    private static async Task<List<XElement>> ReadAsync(Target target) =>
        [.. (await target.S3.ReadDocumentAsync(target.OfBucket(HttpMethod.Get, Name), default)).Children("Rule")];

    private static XElement? Field(string name, string? text) => text is null ? null : new XElement(name, text);

    private static XElement? Group(string name, params XElement?[] fields) =>
        new XElement(name, fields) is { HasElements: true } group ? group : null;

    /// <summary>Keeps unknown fields for the server to refuse: a dropped filter would expire everything.</summary>
    private static IEnumerable<XElement> ToXml(string name, JsonElement json) => json.ValueKind switch
    {
        _ when name == "" => throw new CommandException("A field of the rules has no name."),
        JsonValueKind.Null => [],
        JsonValueKind.Array => json.EnumerateArray().SelectMany(item => ToXml(name.TrimEnd('s'), item)),
        JsonValueKind.Object => [new(name, json.EnumerateObject().SelectMany(one => ToXml(one.Name, one.Value)))],
        JsonValueKind.String => [new(name, XmlConvert.VerifyXmlChars(json.GetString()!))],
        _ => [new(name, json.GetRawText())],
    };

    private static JsonNode ToJson(XElement element)
    {
        string name = element.Name.LocalName;
        if (!element.HasElements)
        {
            return name is "ID" or "Prefix" or "Key" or "Value" ? element.Value
                : bool.TryParse(element.Value, out bool flag) ? flag
                : long.TryParse(element.Value, CultureInfo.InvariantCulture, out long number) ? number
                : (JsonNode)element.Value;
        }

        return new JsonObject(element.Elements().Where(one => one.Value != "").GroupBy(one => one.Name.LocalName)
            .Select(same => name == "And" && same.Key == "Tag"
                ? new KeyValuePair<string, JsonNode?>("Tags", new JsonArray([.. same.Select(ToJson)]))
                : new(same.Key, ToJson(same.First()))));
    }
}
