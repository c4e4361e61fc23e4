using System.Text.Json;
using Ambry.S3.Client;

namespace Ambry.Mc;

/// <summary>Prints presigned links for downloads, and curl commands for uploads.</summary>
internal static class ShareVerbs
{
    public static readonly Verb[] All =
    [
        new("share download", "TARGET...", DownloadAsync) { Flags = "recursive|r expire|E= version-id|vid=" },
        new("share upload", "TARGET...", UploadAsync) { Flags = "recursive|r expire|E= content-type|T=" },
    ];

    private static readonly TimeSpan LifeMax = TimeSpan.FromDays(7);

    private static async Task DownloadAsync(Invocation run)
    {
        foreach (Target target in run.Arguments.Select(run.Bucket))
        {
            Grant grant = await GrantAsync(run, target);
            if (run.Value("version-id") is not null || (!run.Has("recursive") && target.Key is not ("" or [.., '/'])))
            {
                string? version = await ObjectVerbs.RequireAsync(target, run.Value("version-id"));
                Print(run, target, grant, LinkTo(target, version, grant));
                continue;
            }

            var entries = run.Has("recursive")
                ? ObjectVerbs.ListBelowAsync(target)
                : target.S3.ListObjectsAsync(target.Bucket, target.Key, "/", default);
            await foreach (ListedEntry entry in entries.Where(entry => !entry.Name.EndsWith('/')))
            {
                Target found = target with { Key = entry.Name };
                Print(run, found, grant, LinkTo(found, version: null, grant));
            }
        }
    }

    private static string LinkTo(Target target, string? version, Grant grant)
    {
        (string path, string query) = RequestSigner.Encode(target.OfObject(HttpMethod.Get) with
        {
            Query =
            [
                .. grant.Fields, ("X-Amz-Expires", $"{(long)grant.Life.TotalSeconds}"),
                ("X-Amz-SignedHeaders", "host"), ("versionId", version),
            ],
        });
        Uri server = target.S3.Endpoint;
        string canonical = $"GET\n{path}\n{query}\nhost:{server.Authority}\n\nhost\nUNSIGNED-PAYLOAD";
        return $"{server.Scheme}://{server.Authority}{path}?{query}&X-Amz-Signature="
            + RequestSigner.SignRequest(canonical, grant.Keys, grant.Date, grant.Scope);
    }

    private static async Task UploadAsync(Invocation run)
    {
        bool isPrefix = run.Has("recursive");
        foreach (Target target in run.Arguments.Select(run.Bucket))
        {
            if (!isPrefix && target.Key is "" or [.., '/'])
            {
                throw new CommandException($"`{target}` is a folder; sharing it needs --recursive.");
            }

            Grant grant = await GrantAsync(run, target);
            List<(string Name, string? Value)> fields =
            [
                ("bucket", target.Bucket), ("Content-Type", run.Value("content-type")),
                .. grant.Fields.Select(field => (field.Name.ToLowerInvariant(), field.Value)),
            ];
            fields.RemoveAll(field => field.Value is null);
            string policy = Convert.ToBase64String(JsonSerializer.SerializeToUtf8Bytes(new
            {
                expiration = $"{(grant.Now + grant.Life).UtcDateTime:s}.000Z",
                conditions = fields.Select(field => (string?[])["eq", $"${field.Name}", field.Value])
                    .Append([isPrefix ? "starts-with" : "eq", "$key", target.Key]),
            }));
            string signature = RequestSigner.SignText(policy, grant.Keys, grant.Scope);
            fields.AddRange([("policy", policy), ("x-amz-signature", signature), ("key", target.Key)]);
            string form = string.Join(' ', fields.Select(field => ToOption($"{field.Name}={field.Value}")));
            string url = (target with { Key = "" }).Url;
            Print(run, target, grant, $"curl {url} {form}{(isPrefix ? "<NAME>" : "")} -F file=@<FILE>");
        }
    }

    /// <summary>Neither a shell nor curl may interpret the characters of a key.</summary>
    private static string ToOption(string field) => field.All(c => char.IsAsciiLetterOrDigit(c) || "=+/-_.".Contains(c))
        ? $"-F {field}"
        : $"--form-string '{field.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static async Task<Grant> GrantAsync(Invocation run, Target target)
    {
        TimeSpan life = run.Value("expire") is { } text ? ParseLife(text) : LifeMax;
        S3Keys keys = target.S3.Keys ?? throw new CommandException($"The alias '{target.Alias}' has no keys.");
        return new Grant(keys, await FindRegionAsync(target), TimeProvider.System.GetUtcNow(), life);
    }

    /// <summary>A server corrects the region of a listing before it checks the caller's rights.</summary>
    private static async Task<string> FindRegionAsync(Target target)
    {
        try
        {
            await target.S3.SendAsync(target.OfBucket(HttpMethod.Get) with { Query = [("max-keys", "1")] }, default);
            return target.S3.Region;
        }
        catch (S3ClientException refusal) when (refusal.Code == "AccessDenied")
        {
            return target.S3.Region;
        }
    }

    private static TimeSpan ParseLife(string text) =>
        Durations.Parse(text, "hms") is { TotalSeconds: >= 1 } life && life <= LifeMax
            ? life
            : throw new CommandException("--expire must be like 1h30m, from 1s to 168h.");

    private static void Print(Invocation run, Target target, Grant grant, string share)
    {
        (TimeSpan life, string? contentType) = (grant.Life, run.Value("content-type"));
        run.Report(
            new { url = target.Url, share, timeLeft = (long)life.TotalNanoseconds, contentType },
            $"URL: {target.Url}",
            $"Expire: {life.Days} days {life.Hours} hours {life.Minutes} minutes {life.Seconds} seconds",
            $"Share: {share}");
    }

    private sealed record Grant(S3Keys Keys, string Region, DateTimeOffset Now, TimeSpan Life)
    {
        public string Date => RequestSigner.DateOf(Now);

        public string Scope => RequestSigner.ScopeOf(Date, Region, "s3");

        public (string Name, string? Value)[] Fields =>
        [
            ("X-Amz-Algorithm", RequestSigner.Algorithm),
            ("X-Amz-Credential", $"{Keys.AccessKey}/{Scope}"),
            ("X-Amz-Date", Date),
            ("X-Amz-Security-Token", Keys.SessionToken),
        ];
    }
}
