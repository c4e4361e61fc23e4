using System.Net;
using System.Text;
using System.Xml.Linq;
using Ambry.S3.Client;

namespace Ambry.Mc;

/// <summary>Creates and removes buckets, and sets their versioning.</summary>
internal static class BucketVerbs
{
    public static readonly Verb[] All =
    [
        new("mb", "TARGET...", CreateAsync) { Flags = "ignore-existing|p region= with-lock|l with-versioning" },
        new("rb", "ALIAS/BUCKET...", RemoveAsync) { Flags = "force" },
        new("version enable", "ALIAS/BUCKET", run => SetVersioningAsync(run, "enable", "Enabled")),
        new("version suspend", "ALIAS/BUCKET", run => SetVersioningAsync(run, "suspend", "Suspended")),
        new("version info", "ALIAS/BUCKET", ShowVersioningAsync),
    ];

    /// <summary>A target with a key also gets that folder. Scripts make buckets as local folders too.</summary>
    private static async Task CreateAsync(Invocation run)
    {
        string[] local = [.. run.Arguments.Where(run.IsLocal)];
        foreach (string folder in local)
        {
            run.Report(
                new { bucket = folder, region = "" },
                $"Created the local folder `{Directory.CreateDirectory(folder).FullName}`.");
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
            var fields = new { bucket = $"{target}", region = "" };
            try
            {
                await target.S3.SendAsync(request, default);
                run.Report(fields, $"Bucket created successfully `{target}`.");
            }
            catch (S3ClientException refusal) when (
                refusal.Code == "BucketAlreadyOwnedByYou" && (run.Has("ignore-existing") || target.Key.Length > 0))
            {
                run.Report(fields, $"The bucket of `{target}` exists already.");
            }

            if (target.Key.TrimEnd('/') is { Length: > 0 } folder)
            {
                await target.S3.SendAsync((target with { Key = folder + "/" }).OfObject(HttpMethod.Put), default);
            }

            if (run.Has("with-versioning"))
            {
                await SetVersioningAsync(target, "Enabled");
                run.Report(null, $"{target} versioning is enabled");
            }
        }
    }

    private static async Task RemoveAsync(Invocation run)
    {
        Target[] targets = [.. run.Arguments.Select(run.Bucket)];
        if (Array.Find(targets, target => target.Key.Length > 0) is { } folder)
        {
            throw new CommandException($"`{folder}` is no bucket. Remove a folder with 'mc rm --recursive --force'.");
        }

        foreach (Target target in targets)
        {
            try
            {
                if (run.Has("force"))
                {
                    await EmptyAsync(target);
                }

                await target.S3.SendAsync(target.OfBucket(HttpMethod.Delete), default);
                run.Report(new { bucket = $"{target}" }, $"Removed `{target}` successfully.");
            }
            catch (S3ClientException refusal) when (refusal.Code == "NoSuchBucket" && run.Has("force"))
            {
                run.Report(null, $"`{target}` does not exist.");
            }
        }
    }

    /// <summary>Removes the first page of versions until it is the last. A refused deletion ends the command.</summary>
    private static async Task EmptyAsync(Target target)
    {
        var list = target.OfBucket(HttpMethod.Get) with { Query = [("versions", ""), ("encoding-type", "url")] };
        XElement page;
        do
        {
            page = await target.S3.ReadDocumentAsync(list, default);
            bool isEncoded = page.Text("EncodingType") == "url";
            await Parallel.ForEachAsync(
                page.Children("Version").Concat(page.Children("DeleteMarker")),
                async (version, token) =>
                {
                    string? key = isEncoded ? WebUtility.UrlDecode(version.Text("Key")) : version.Text("Key");
                    var delete = new ClientRequest(HttpMethod.Delete, $"{target.Bucket}/{key}");
                    await target.S3.SendAsync(
                        delete with { Query = [("versionId", version.Text("VersionId"))] }, token);
                });
        }
        while (page.Text("IsTruncated") == "true");
    }

    private static async Task SetVersioningAsync(Invocation run, string verb, string status)
    {
        Target target = run.Bucket(run.Arguments[0]);
        await SetVersioningAsync(target, status);
        run.Report(OfVersioning(target, verb, ""), $"{target} versioning is {status.ToLowerInvariant()}");
    }

    private static Task SetVersioningAsync(Target target, string status) =>
        target.PutAsync("versioning", new XElement("VersioningConfiguration", new XElement("Status", status)));

    private static object OfVersioning(Target target, string verb, string status) =>
        new { Op = verb, url = $"{target}", versioning = new { status, MFADelete = "" } };

    private static async Task ShowVersioningAsync(Invocation run)
    {
        Target target = run.Bucket(run.Arguments[0]);
        XElement document = await target.S3.ReadDocumentAsync(target.OfBucket(HttpMethod.Get, "versioning"), default);
        string? status = document.Elements().FirstOrDefault(one => one.Name.LocalName == "Status")?.Value;
        run.Report(
            OfVersioning(target, "info", status ?? ""),
            status is null ? $"{target} is un-versioned" : $"{target} versioning is {status.ToLowerInvariant()}");
    }

    private static byte[] ToXml(string root, string name, string value) =>
        Encoding.UTF8.GetBytes(new XElement(root, new XElement(name, value)).ToString());
}
