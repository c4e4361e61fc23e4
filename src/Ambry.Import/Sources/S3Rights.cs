using System.Net;
using Ambry.Gateway.Documents;
using Ambry.S3.Client;

namespace Ambry.Import.Sources;

/// <summary>
/// Tries what the source's keys may read in one bucket. The objects arrive without what is denied, and each denial is
/// one difference of the bucket. Used once.
/// </summary>
/// <param name="found">Gets the differences.</param>
internal sealed class S3Rights(S3Calls calls, SourceSettings found)
{
    private const int SampleEntries = 100;

    public async Task<SourceBucket> ProbeAsync(SourceBucket bucket, CancellationToken token)
    {
        bucket = await ProbeVersionsAsync(bucket, token);
        var entries = await S3Listing.ListAsync(calls, bucket, new(FirstPage: SampleEntries), token)
            .Take(SampleEntries).ToListAsync(token);
        if (entries.Find(entry => entry is { IsMarker: false, IsLatest: true }) is { } sample)
        {
            bucket = await ProbeObjectAsync(bucket, sample, token);
        }

        return bucket.IsMinio && entries.Count > 0
            ? bucket with { ShowsDrives = await ShowsDrivesAsync(bucket, token) }
            : bucket;
    }

    private async Task<SourceBucket> ProbeVersionsAsync(SourceBucket bucket, CancellationToken token)
    {
        bool isUnknown = found.Unknown.Contains(BucketDocumentKind.Versioning);
        if (!bucket.HasVersions)
        {
            return bucket;
        }

        var listing = new ClientRequest(HttpMethod.Get, bucket.Name) { Query = [("versions", ""), ("max-keys", "1")] };
        if (await StatusOfAsync(listing, token) is HttpStatusCode.Forbidden or HttpStatusCode.NotImplemented)
        {
            return WithoutVersions(bucket, "s3:ListBucketVersions");
        }

        // Any version id proves what the unreadable setting would say.
        return isUnknown && !await S3Listing.ListAsync(calls, bucket, new(), token)
            .AnyAsync(entry => entry.Id is not null || entry.IsMarker, token)
            ? bucket with { HasVersions = false }
            : bucket;
    }

    private async Task<SourceBucket> ProbeObjectAsync(
        SourceBucket bucket, SourceVersion sample, CancellationToken token)
    {
        ClientRequest head = S3Objects.RequestOf(HttpMethod.Head, bucket, sample);
        if (bucket.HasVersions && await StatusOfAsync(head, token) == HttpStatusCode.Forbidden
            && await StatusOfAsync(head with { Query = [] }, token) == HttpStatusCode.OK)
        {
            bucket = WithoutVersions(bucket, "s3:GetObjectVersion");
        }

        // Where tags decide access, an object without its tags could be open to others.
        ClientRequest tags = S3Objects.RequestOf(HttpMethod.Get, bucket, sample, ("tagging", ""));
        if (await StatusOfAsync(tags, token) != HttpStatusCode.Forbidden
            || found.Documents.Exists(
                one => one.Text.Contains("ExistingObjectTag", StringComparison.OrdinalIgnoreCase)))
        {
            return bucket;
        }

        string action = bucket.HasVersions ? "s3:GetObjectVersionTagging" : "s3:GetObjectTagging";
        found.Differences.Add((Waivers.Tags, $"its objects arrive without tags, because the source denies {action}"));
        return bucket with { DeniesTags = true };
    }

    private SourceBucket WithoutVersions(SourceBucket bucket, string action)
    {
        found.Differences.Add(
            (Waivers.Versions, $"only its current objects arrive, without ids, because the source denies {action}"));
        return bucket with { HasVersions = false, DeniesVersions = true };
    }

    private async Task<bool> ShowsDrivesAsync(SourceBucket bucket, CancellationToken token)
    {
        string cause = "its drives cannot be searched";
        try
        {
            var drives = new MinioDrives(calls);
            if (!bucket.DeniesVersions && await drives.CanSearchAsync(bucket.Name, token))
            {
                return true;
            }
        }
        catch (S3ClientException refusal) when (refusal.Status == HttpStatusCode.NotImplemented)
        {
            // The plain layout has no such call, and cannot have a key below another.
            return false;
        }
        catch (S3ClientException refusal)
        {
            // MinIO checks admin:InspectData, but refuses a policy that names it.
            cause = $"the search needs admin:*, and {S3Calls.Describe(refusal)}";
        }
        catch (SourceException fault) when (fault.Fault != SourceFault.Unavailable)
        {
            cause = fault.Message;
        }

        found.Differences.Add((
            Waivers.HiddenKeys,
            $"MinIO does not list a key such as a/b while the key a has a version, so keys may be missing: {cause}"));
        return false;
    }

    /// <summary>Null if this one request keeps failing. The copy then reports its object.</summary>
    private async Task<HttpStatusCode?> StatusOfAsync(ClientRequest request, CancellationToken token)
    {
        try
        {
            using HttpResponseMessage response =
                await calls.RunOnObjectAsync(found.Bucket.Name, stop => calls.Client.OpenAsync(request, stop), token);
            return response.StatusCode;
        }
        catch (S3ClientException refusal)
        {
            return refusal.Status;
        }
        catch (SourceException fault) when (fault.Fault == SourceFault.Refused)
        {
            return null;
        }
    }
}
