using System.Text;
using System.Xml.Linq;
using Ambry.Feed.Targets;
using Ambry.S3.Client;

namespace Ambry.Feed.Purging;

/// <summary>CloudFront's CreateInvalidation. An accepted invalidation cannot be cancelled. Immutable.</summary>
internal sealed class CloudFrontApi : CdnApi
{
    public static readonly TargetType Type = TypeOf(
        "cloudfront",
        settings => new CloudFrontApi(settings),
        [
            new("distribution_id", "The id of the distribution. AWS charges for each path.") { IsRequired = true },
            new("access_key", "A key that may call cloudfront:CreateInvalidation.") { IsRequired = true },
            new("secret_key", "Its secret.") { IsRequired = true, IsSecret = true },
            new("session_token", "The token of a temporary key.") { IsSecret = true },
            new("region", "The region of the signature. By default `us-east-1`."),
            new("wildcards", "`on` purges a key with `~` or a final `*` together with all that begin like it."),
            new("batch", "The paths in one request. By default 100."),
            new("rate", "The requests of one gateway in a minute. By default 60."),
        ]);

    private const string Version = "2020-05-31";

    private static readonly XNamespace Schema = $"http://cloudfront.amazonaws.com/doc/{Version}/";

    private readonly string _distribution;
    private readonly string _region;
    private readonly S3Keys _keys;
    private readonly bool _usesWildcards;

    private CloudFrontApi(TargetSettings settings)
        : base(settings, "https://cloudfront.amazonaws.com")
    {
        _distribution = Site.SharesPaths
            ? throw new FormatException("with several buckets, path needs {bucket}; or define a target for each")
            : RequireId(settings, "distribution_id");
        _keys = new(
            FindWord(settings, "access_key")!, settings.Require("secret_key"), FindWord(settings, "session_token"));
        (_region, _usesWildcards) = (FindWord(settings, "region") ?? "us-east-1", settings.IsOn("wildcards"));
        BatchMax = settings.Number("batch", absent: 100, min: 1, max: 3000);
        RatePerMinute = RateOf(settings, 60);
    }

    /// <summary>Wildcards have a small quota of their own.</summary>
    public override bool GoesAlone(string name) => name.EndsWith('*');

    /// <summary>
    /// A final asterisk is a wildcard. A tilde is refused, and its escape is accepted without effect. So only a
    /// wildcard reaches such a path, and none may stand for a whole folder.
    /// </summary>
    public override PurgeNames NamesOf(string bucket, string key, string? index)
    {
        var (names, gap) = (new List<string>(), default(string));
        foreach (string path in Site.PathsOf(bucket, key, index).Select(EscapeUnsafe))
        {
            string stem = path.Split('~')[0].TrimEnd('*');
            if (stem == path || (_usesWildcards && !stem.EndsWith('/')))
            {
                names.Add(stem == path ? path : $"{stem}*");
            }
            else
            {
                gap = "CloudFront reaches this key only by a wildcard"
                    + (stem.EndsWith('/') ? " for its whole folder" : "; set wildcards=on");
            }
        }

        return new(names, gap);
    }

    public override HttpRequestMessage CreateRequest(string[] names, Guid id, DateTimeOffset now)
    {
        var batch = new XElement(
            Schema + "InvalidationBatch",
            new XElement(
                Schema + "Paths",
                new XElement(Schema + "Quantity", names.Length),
                new XElement(Schema + "Items", names.Select(path => new XElement(Schema + "Path", path)))),
            new XElement(Schema + "CallerReference", $"ambry-{id:n}"));
        var request = new ClientRequest(HttpMethod.Post, $"{Version}/distribution/{_distribution}/invalidation")
        {
            Service = "cloudfront",
            Headers = [("content-type", "application/xml")],
            Body = Encoding.UTF8.GetBytes(batch.ToString(SaveOptions.DisableFormatting)),
        };
        return RequestSigner.Create(Endpoint, request, _keys, _region, now, value => value);
    }

    public override PurgeAnswer Read(int status, byte[] body, string[] names)
    {
        XElement? answer = ResponseReader.TryParse(body);
        XElement? error = answer?.Children("Error").FirstOrDefault() ?? answer;
        bool isDone = status is 200 or 201 && answer?.Name.LocalName == "Invalidation"
            && answer.Text("Status") is "InProgress" or "Completed";
        PurgeOutcome outcome = isDone ? PurgeOutcome.Confirmed : error?.Text("Code") switch
        {
            "Throttling" or "ThrottlingException" or "TooManyInvalidationsInProgress" => PurgeOutcome.Throttled,
            "InvalidArgument" or "BatchTooLarge" => PurgeOutcome.Refused,
            _ => status == 400 ? PurgeOutcome.Failed : OutcomeOf(status),
        };
        return new(outcome, $"{error?.Text("Code")} {error?.Text("Message")}");
    }

    /// <summary>The unsafe characters of RFC 1738 that a browser leaves as they are.</summary>
    private static string EscapeUnsafe(string path) =>
        string.Concat(path.Select(one => one is '[' or ']' or '|' ? $"%{(int)one:X2}" : $"{one}"));
}
