using System.Security.Cryptography;
using System.Text;
using Ambry.Feed.Targets;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.S3.Client;
using Ambry.S3.Names;

namespace Ambry.Feed.Replication;

/// <summary>Tries out an S3 target. A failure throws what <see cref="S3Target"/> throws. Thread safe.</summary>
internal sealed class DestinationProbe(FeedServices services, TargetDefinition definition, S3Target target)
{
    private const int DestinationsMax = 16;

    /// <summary>Writes to the bucket, or to those of the rules. Returns what that has shown.</summary>
    public async Task<string> TestAsync(string? bucket, CancellationToken token)
    {
        List<(string Bucket, ReplicationRule? Rule, BucketRecord? Source)> uses = [];
        foreach (BucketRecord source in await services.Metadata.ListBucketsAsync(token))
        {
            var rules = (await ReplicatedBucket.FindAsync(services.Metadata, source, token))?.Rules.All ?? [];
            uses.AddRange(
                from rule in rules
                where rule.IsEnabled && rule.Target == definition.Name && rule.Bucket == (bucket ?? rule.Bucket)
                select (rule.Bucket, (ReplicationRule?)rule, (BucketRecord?)source));
        }

        uses = uses is [] && bucket is not null ? [(bucket, null, null)] : [.. uses.DistinctBy(use => use.Bucket)];
        if (uses is [])
        {
            await CheckKeysAsync(token);
            return "the target accepts the keys; warning: nothing was written, as no rule names it: give --bucket";
        }

        var tested = uses.Take(DestinationsMax).ToList();
        var warnings = await Task.WhenAll(tested.Select(use => TestAsync(use.Bucket, use.Rule, use.Source, token)));
        return "the target accepts the keys, and returned a test object from "
            + string.Join(", ", tested.Select(use => use.Bucket))
            + string.Concat(warnings.SelectMany(ofOne => ofOne).Distinct().Select(text => $"; warning: {text}"))
            + (uses.Count > tested.Count ? $"; warning: {uses.Count - tested.Count} more buckets need --bucket" : "");
    }

    /// <summary>Returns why no version could arrive by a rule; null if one can. It stores no object.</summary>
    public async Task<string?> FindFaultAsync(BucketRecord source, ReplicationRule rule, CancellationToken token)
    {
        if ((await ListAsync(rule.Bucket, token)).IsOfThisStore && rule.Bucket == source.Name)
        {
            return ReplicationLoops.Refusal;
        }

        if (rule.SendsDeletions && !await ShowsVersionsAsync(rule, token))
        {
            return "DeleteReplication needs a destination with versioning, and keys that may list its versions.";
        }

        if (BucketLock.Of(source) is { } locks && await LacksLockAsync(rule.Bucket, token))
        {
            if (locks.HasDefault)
            {
                return "Destination bucket must have Object Lock, because every new version here has a retention.";
            }

            Log.DestinationLacksLock(services.Audit, source.Name, definition.Name);
        }

        return rule.StorageClass is null or StorageClasses.Standard || await TakesClassAsync(rule, token)
            ? null
            : $"The destination does not take the StorageClass {rule.StorageClass}.";
    }

    /// <summary>Returns the error code of a request for a bucket's replication rules; null if it has some.</summary>
    public async Task<string?> AskForRulesAsync(string bucket, CancellationToken token) =>
        (await target.FindRefusalAsync(new(HttpMethod.Get, bucket) { Query = [("replication", "")] }, token))?.Code;

    /// <exception cref="S3ClientException">The bucket is missing, or the keys may not ask.</exception>
    public async Task<bool> HasVersioningAsync(string bucket, CancellationToken token)
    {
        var request = new ClientRequest(HttpMethod.Get, bucket) { Query = [("versioning", "")] };
        return (await target.ReadAsync(request, S3Target.StallLimit, token)).Document.Text("Status") == "Enabled";
    }

    private async Task<bool> ShowsVersionsAsync(ReplicationRule rule, CancellationToken token)
    {
        (string, string?)[] query = [("versions", ""), ("prefix", rule.Prefix), ("max-keys", "1")];
        try
        {
            await target.SendAsync(new(HttpMethod.Get, rule.Bucket) { Query = query }, token);
            return await HasVersioningAsync(rule.Bucket, token);
        }
        catch (S3ClientException)
        {
            return false;
        }
    }

    private async Task CheckKeysAsync(CancellationToken token)
    {
        try
        {
            await target.ReadAsync(new ClientRequest(HttpMethod.Get, ""), S3Target.StallLimit, token);
        }
        catch (S3ClientException refusal) when (refusal.Code == "AccessDenied")
        {
            // The keys are right, and limited to some buckets.
            return;
        }
    }

    public async Task<S3Target.Answer> ListAsync(string bucket, CancellationToken token) => (await target.ReadAsync(
        new ClientRequest(HttpMethod.Get, bucket) { Query = [("max-keys", "1")] }, S3Target.StallLimit, token)).Answer;

    private async Task<bool> LacksLockAsync(string bucket, CancellationToken token) =>
        await target.FindRefusalAsync(new(HttpMethod.Get, bucket) { Query = [("object-lock", "")] }, token)
            is { Code: "ObjectLockConfigurationNotFoundError" };

    /// <summary>Below the rule's prefix, to which the keys may be limited.</summary>
    private ClientRequest CreatePut(string bucket, ReplicationRule? rule) =>
        new(HttpMethod.Put, $"{bucket}/{rule?.Prefix}ambry-test-{services.Ids.NextId():n}")
        {
            Headers = rule?.StorageClass is { } name ? [(StorageClasses.HeaderName, name)] : [],
        };

    /// <summary>Other stores have other classes, so the destination decides, by an upload without parts.</summary>
    private async Task<bool> TakesClassAsync(ReplicationRule rule, CancellationToken token)
    {
        ClientRequest begin = CreatePut(rule.Bucket, rule) with { Method = HttpMethod.Post, Query = [("uploads", "")] };
        try
        {
            string id = (await target.ReadAsync(begin, S3Target.StallLimit, token)).Document.Text("UploadId") ?? "";
            await target.FindRefusalAsync(new(HttpMethod.Delete, begin.Path) { Query = [("uploadId", id)] }, token);
            return true;
        }
        catch (S3ClientException refusal)
        {
            return refusal.Code != "InvalidStorageClass" && rule.HasUsualClass;
        }
    }

    /// <summary>Returns the warnings.</summary>
    private async Task<IEnumerable<string>> TestAsync(
        string bucket, ReplicationRule? rule, BucketRecord? source, CancellationToken token)
    {
        try
        {
            await ListAsync(bucket, token);
            List<string?> warnings = await WriteAsync(CreatePut(bucket, rule) with { Headers = [] }, token);
            if (source is not null && await FindFaultAsync(source, rule!, token) is { } fault)
            {
                throw new IOException($"{bucket}: {fault}");
            }

            if (source is not null && BucketLock.Of(source) is not null && await LacksLockAsync(bucket, token))
            {
                warnings.Add($"{bucket} has no object lock, so locked versions fail");
            }

            return warnings.OfType<string>();
        }
        catch (S3ClientException refusal)
        {
            throw new IOException($"{bucket}: {refusal.Code}: {refusal.Message}");
        }
    }

    private async Task<List<string?>> WriteAsync(ClientRequest put, CancellationToken token)
    {
        byte[] body = Encoding.UTF8.GetBytes(put.Path);
        put = put.With("content-md5", Convert.ToBase64String(MD5.HashData(body))) with { Body = body };
        List<string?> warnings = [S3Target.OmitsTags(definition) ? "tags are left out" : null];
        S3Target.Answer answer;
        try
        {
            answer = await target.SendAsync(put.With(S3Target.TagsHeader, "ambry=test"), token);
        }
        catch (S3ClientException refusal) when ((int)refusal.Status is 400 or 403 or 501)
        {
            answer = await target.SendAsync(put, token);
            warnings.Add($"versions with tags fail there ({refusal.Code}) unless the target has tags=off");
        }

        try
        {
            byte[] read = await target.HashAsync(put.Path, token);
            return read.SequenceEqual(MD5.HashData(body))
                ? warnings
                : throw new IOException($"{put.Path} reads back with other bytes than were written");
        }
        catch (S3ClientException refusal) when (
            (int)refusal.Status == 403 && answer.HasETag(Convert.ToHexString(MD5.HashData(body))))
        {
            warnings.Add("the keys may not read, so only the ETag was compared");
            return warnings;
        }
        finally
        {
            warnings.Add(await RemoveAsync(put.Path, answer.VersionId, token));
        }
    }

    /// <summary>R2 names a version, but deletes only by key. Returns a warning if something stays.</summary>
    private async Task<string?> RemoveAsync(string path, string versionId, CancellationToken token)
    {
        var delete = new ClientRequest(HttpMethod.Delete, path);
        var first = await target.FindRefusalAsync(
            delete with { Query = [("versionId", versionId is "" ? null : versionId)] }, token);
        return first is null || (await target.FindRefusalAsync(delete, token) is null && (int)first.Status == 501)
            ? null
            : $"a version of {path} stays ({first.Code})";
    }
}
