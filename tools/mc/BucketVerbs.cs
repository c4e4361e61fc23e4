using System.Text;
using System.Xml.Linq;
using Ambry.S3.Client;

namespace Ambry.Mc;

/// <summary>Creates buckets and sets their versioning.</summary>
internal static class BucketVerbs
{
    public static readonly Verb[] All =
    [
        new("mb", "TARGET...", CreateAsync) { Flags = "ignore-existing|p region= with-lock|l with-versioning" },
        new("version enable", "ALIAS/BUCKET", run => SetVersioningAsync(run, run.Bucket(run.Arguments[0]), "Enabled")),
        new(
            "version suspend",
            "ALIAS/BUCKET",
            run => SetVersioningAsync(run, run.Bucket(run.Arguments[0]), "Suspended")),
        new("version info", "ALIAS/BUCKET", ShowVersioningAsync),
    ];

    /// <summary>A target with a key also gets that folder. Scripts make buckets as local folders too.</summary>
    private static async Task CreateAsync(Invocation run)
    {
        string[] local = [.. run.Arguments.Where(run.IsLocal)];
        foreach (string folder in local)
        {
            run.Print($"Created the local folder `{Directory.CreateDirectory(folder).FullName}`.");
        }

        foreach (Target target in run.Arguments.Except(local).Select(run.Bucket))
        {
            ClientRequest request = target.OfBucket(HttpMethod.Put) with
            {
                Headers = run.Has("with-lock") ? [("x-amz-bucket-object-lock-enabled", "true")] : [],
                Body = run.Value("region") is not (null or "us-east-1") and var region
                    ? ToXml("CreateBucketConfiguration", "LocationConstraint", region)
                    : default,
            };
            try
            {
                await target.S3.SendAsync(request, default);
                run.Print($"Bucket created successfully `{target}`.");
            }
            catch (S3ClientException refusal) when (
                refusal.Code == "BucketAlreadyOwnedByYou" && (run.Has("ignore-existing") || target.Key.Length > 0))
            {
                run.Print($"The bucket of `{target}` exists already.");
            }

            if (target.Key.TrimEnd('/') is { Length: > 0 } folder)
            {
                await target.S3.SendAsync((target with { Key = folder + "/" }).OfObject(HttpMethod.Put), default);
            }

            if (run.Has("with-versioning"))
            {
                await SetVersioningAsync(run, target, "Enabled");
            }
        }
    }

    private static async Task SetVersioningAsync(Invocation run, Target target, string status)
    {
        byte[] body = ToXml("VersioningConfiguration", "Status", status);
        await target.S3.SendAsync(target.OfBucket(HttpMethod.Put, "versioning") with { Body = body }, default);
        run.Print($"{target} versioning is {status.ToLowerInvariant()}");
    }

    private static async Task ShowVersioningAsync(Invocation run)
    {
        Target target = run.Bucket(run.Arguments[0]);
        XElement document = await target.S3.ReadDocumentAsync(target.OfBucket(HttpMethod.Get, "versioning"), default);
        string? status = document.Elements().FirstOrDefault(one => one.Name.LocalName == "Status")?.Value;
        run.Print(status is null ? $"{target} is un-versioned" : $"{target} versioning is {status.ToLowerInvariant()}");
    }

    private static byte[] ToXml(string root, string name, string value) =>
        Encoding.UTF8.GetBytes(new XElement(root, new XElement(name, value)).ToString());
}
