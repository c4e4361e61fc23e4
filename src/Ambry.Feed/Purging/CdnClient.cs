using System.Globalization;
using Ambry.Feed.Targets;
using Ambry.S3.Client;

namespace Ambry.Feed.Purging;

/// <summary>Sends single requests to a CDN's API, and counts them. Thread safe.</summary>
internal sealed class CdnClient(FeedServices services, TargetDefinition target, TargetSettings settings, CdnApi api)
    : IDisposable
{
    /// <summary>Fastly's limit is counted by the hour.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromHours(1);

    private readonly HttpClient _http = new(TargetAddresses.CreateHandler(api.Endpoint, settings, connectionsMax: 1))
    {
        Timeout = Timeout.InfiniteTimeSpan,
    };

    /// <summary>The answer's detail is a sentence without secrets. The pause is the API's, or zero.</summary>
    public async Task<(PurgeAnswer Answer, TimeSpan Pause)> SendAsync(string[] names, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(DeliverySettings.TimeoutOf(target), services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        using var request = api.CreateRequest(names, services.Ids.NextId(), services.Time.GetUtcNow());
        request.Headers.Add("User-Agent", "Ambry.S3");
        var answer = new PurgeAnswer(PurgeOutcome.Failed);
        try
        {
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, either.Token);
            int status = (int)response.StatusCode;
            answer = api.Read(status, await ResponseReader.ReadAsync(response, either.Token), names);
            if (answer.Outcome == PurgeOutcome.Failed && response.Headers.RetryAfter is not null)
            {
                answer = answer with { Outcome = PurgeOutcome.Throttled };
            }

            string detail = answer.Detail.Trim() is { Length: > 0 } text ? HideSecrets(text) : "no confirmation";
            return (answer with { Detail = $"{target.TypeName} answered {status}: {detail}" }, PauseOf(response));
        }
        finally
        {
            services.Metrics.Purged(target.Name, $"{answer.Outcome}".ToLowerInvariant(), names.Length);
        }
    }

    public void Dispose() => _http.Dispose();

    /// <summary>AWS quotes the signed request, with its session token.</summary>
    private string HideSecrets(string text) => target.Shown.Where(setting => setting.Value == TargetDefinition.Hidden)
        .Aggregate(text, (rest, secret) => rest.Replace(settings[secret.Key]!, secret.Value, StringComparison.Ordinal));

    private TimeSpan PauseOf(HttpResponseMessage response)
    {
        var headers = response.Headers;
        DateTimeOffset? end = headers.RetryAfter?.Date
            ?? (headers.TryGetValues("Fastly-RateLimit-Reset", out var values)
                && uint.TryParse(values.First(), CultureInfo.InvariantCulture, out uint seconds)
                    ? DateTimeOffset.FromUnixTimeSeconds(seconds)
                    : null);
        TimeSpan pause = headers.RetryAfter?.Delta ?? (end - (headers.Date ?? services.Time.GetUtcNow())) ?? default;
        return pause < PauseMax ? pause : PauseMax;
    }
}
