using System.Net;
using System.Runtime.CompilerServices;
using Ambry.Metadata;
using Ambry.S3.Client;

namespace Ambry.Import.Sources;

/// <summary>
/// Corrects SeaweedFS's list of versions. Its ETags often differ from those that a GET returns, and it puts the null
/// version last even if that is the current one. Stateless.
/// </summary>
internal static class SeaweedVersions
{
    public static async IAsyncEnumerable<SourceVersion> CorrectAsync(
        IAsyncEnumerable<SourceVersion> listing,
        S3Calls calls,
        string bucket,
        [EnumeratorCancellation] CancellationToken token)
    {
        await foreach ((ObjectKey key, List<SourceVersion> versions) in listing.ByKeyAsync())
        {
            if (versions is [var first, .., { Id: null } last])
            {
                versions.Remove(last);
                bool isCurrent = last.LastModified >= first.LastModified
                    && await IsNullCurrentAsync(calls, bucket, last, first, token);
                int older = versions.FindIndex(1, version => version.LastModified < last.LastModified);
                versions.Insert(isCurrent ? 0 : older < 0 ? versions.Count : older, last);
            }

            foreach (SourceVersion version in versions.DefaultIfEmpty(SourceVersion.OfPrefix(key)))
            {
                yield return version with { ETag = "" };
            }
        }
    }

    private static async Task<bool> IsNullCurrentAsync(
        S3Calls calls, string bucket, SourceVersion version, SourceVersion rival, CancellationToken token)
    {
        try
        {
            var request = new ClientRequest(HttpMethod.Head, $"{bucket}/{version.Key}");
            using var head = await calls.RunOnObjectAsync(bucket, stop => calls.Client.OpenAsync(request, stop), token);
            return !head.Headers.TryGetValues("x-amz-version-id", out var ids) || ids.First() == "null";
        }
        catch (S3ClientException refusal)
        {
            // The current version is a delete marker, or unreadable.
            return refusal.Status == HttpStatusCode.NotFound && version.IsMarker != rival.IsMarker
                ? version.IsMarker
                : version.LastModified > rival.LastModified;
        }
    }
}
