using System.Text;
using System.Text.Json;
using Ambry.S3.Client;

namespace Ambry.Mc;

/// <summary>Sets and shows what anybody may do in a bucket or below a prefix.</summary>
internal static class AnonymousVerbs
{
    public static readonly Verb[] All =
    [
        new("anonymous set,policy set", "none|download|upload|public TARGET", SetAsync),
        new("anonymous get,policy get", "TARGET", ShowAsync),
        new("anonymous set-json,policy set-json", "FILE ALIAS/BUCKET", ReplaceAsync),
        .. ((string[])["none", "download", "upload", "public"]).Select(
            level => new Verb($"policy {level}", "TARGET", run => SetAsync(run, level, run.Arguments[0]))),
    ];

    private static Task SetAsync(Invocation run) => SetAsync(run, run.Arguments[0], run.Arguments[1]);

    private static async Task SetAsync(Invocation run, string level, string text)
    {
        Target target = run.Bucket(text);
        AnonymousPolicy policy = await ReadAsync(target);
        policy.Set(level);
        await target.S3.SendAsync(
            policy.ToJson() is { } json
                ? target.OfBucket(HttpMethod.Put, "policy") with { Body = Encoding.UTF8.GetBytes(json) }
                : target.OfBucket(HttpMethod.Delete, "policy"),
            default);
        run.Report(
            new { operation = "set", bucket = text, permission = policy.Level },
            $"Access permission for `{text}` is set to `{policy.Level}`");
    }

    private static async Task ShowAsync(Invocation run)
    {
        AnonymousPolicy policy = await ReadAsync(run.Bucket(run.Arguments[0]));
        JsonElement? anonymous = policy.ToJson() is { } json ? JsonElement.Parse(json) : null;
        run.Report(
            new { operation = "get", bucket = run.Arguments[0], permission = policy.Level, anonymous },
            $"Access permission for `{run.Arguments[0]}` is `{policy.Level}`");
    }

    private static async Task ReplaceAsync(Invocation run)
    {
        Target target = run.Bucket(run.Arguments[1]);
        byte[] body = Encoding.UTF8.GetBytes(await File.ReadAllTextAsync(run.Arguments[0]));
        await target.S3.SendAsync(target.OfBucket(HttpMethod.Put, "policy") with { Body = body }, default);
        run.Report(
            new { operation = "set-json", bucket = run.Arguments[1], permission = run.Arguments[0] },
            $"Access permission for `{target}` is set from `{run.Arguments[0]}`");
    }

    private static async Task<AnonymousPolicy> ReadAsync(Target target)
    {
        string prefix = target.Key.TrimEnd('*');
        try
        {
            byte[] json = await target.S3.SendAsync(target.OfBucket(HttpMethod.Get, "policy"), default);
            return new AnonymousPolicy(JsonElement.Parse(json), target.Bucket, prefix);
        }
        catch (S3ClientException refusal) when (refusal.Code == "NoSuchBucketPolicy")
        {
            return new AnonymousPolicy(JsonElement.Parse("{}"), target.Bucket, prefix);
        }
    }
}
