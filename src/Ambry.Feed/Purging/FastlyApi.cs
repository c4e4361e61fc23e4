using System.Text.Json;
using Ambry.Feed.Targets;

namespace Ambry.Feed.Purging;

/// <summary>Fastly's purge of a URL or of surrogate keys. An account may make 100,000 an hour. Immutable.</summary>
internal sealed class FastlyApi : CdnApi
{
    public static readonly TargetType Type = TypeOf(
        "fastly",
        settings => new FastlyApi(settings),
        [
            new("api_token", "A token with the scope purge_select.") { IsRequired = true, IsSecret = true },
            new("by", "`url`, the default, or `key` for the header Surrogate-Key."),
            new("hosts", "The host names of the site, separated by commas. A purge by URL needs them."),
            new("service_id", "The id of the service. A purge by key needs it."),
            new("soft", "`on` marks copies as stale instead of removing them."),
            new("batch", "The keys in one request. By default 256."),
            new("rate", "The URLs or keys of one gateway in a minute. By default 1600."),
        ]);

    private readonly string? _service;
    private readonly string _token;
    private readonly bool _isSoft;

    private FastlyApi(TargetSettings settings)
        : base(settings, "https://api.fastly.com")
    {
        if (!Site.IsByKey)
        {
            settings.Require("hosts");
        }

        _service = Site.IsByKey ? RequireId(settings, "service_id") : null;
        (_token, _isSoft) = (FindWord(settings, "api_token")!, settings.IsOn("soft"));
        BatchMax = settings.Number("batch", absent: 256, min: 1, max: 256);
        RatePerMinute = RateOf(settings, 1600);
    }

    public static bool ConfirmsUrl(byte[] body) =>
        ParseJson(body) is var answer && $"{Member(answer, "status")}" == "ok" && IsId(Member(answer, "id"));

    public override int CostOf(int names) => names;

    public override bool GoesAlone(string name) => !Site.IsByKey;

    /// <summary>The URL becomes part of the request's path, where ".." could lead to another operation.</summary>
    public override PurgeNames NamesOf(string bucket, string key, string? index) =>
        !Site.IsByKey && key.Split('/', '\\').Contains("..")
            ? new([], "Fastly's API cannot name a URL with the segment '..'; use by=key")
            : new(Site.NamesOf("", bucket, key, index));

    public override HttpRequestMessage CreateRequest(string[] names, Guid id, DateTimeOffset now)
    {
        var request = Site.IsByKey
            ? Post($"/service/{_service}/purge", new { surrogate_keys = names })
            : Post($"/purge/{names.Single()}", json: null);
        request.Headers.Add("Fastly-Key", _token);
        if (_isSoft)
        {
            request.Headers.TryAddWithoutValidation("Fastly-Soft-Purge", "1");
        }

        return request;
    }

    public override PurgeAnswer Read(int status, byte[] body, string[] names)
    {
        JsonElement answer = ParseJson(body);
        return status == 200 && (Site.IsByKey ? names.All(key => IsId(Member(answer, key))) : ConfirmsUrl(body))
            ? new(PurgeOutcome.Confirmed)
            : new(OutcomeOf(status), $"{Member(answer, "msg")} {Member(answer, "detail")}");
    }

    private static bool IsId(JsonElement value) => value.ValueKind == JsonValueKind.String && !value.ValueEquals("");
}
