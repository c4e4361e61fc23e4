using System.Net;
using System.Runtime.CompilerServices;
using Ambry.Import.Copying;
using Ambry.Metadata;
using Ambry.S3.Client;

namespace Ambry.Import.Sources;

/// <summary>
/// Finds the keys that MinIO serves and never lists: a/b while the key a has a version. Their names and version ids
/// come from its drives, and a HEAD confirms each version. Thread safe.
/// </summary>
internal sealed class HiddenKeys(S3Calls calls)
{
    /// <summary>Each search reads a whole folder on every drive, so it should cover many keys.</summary>
    private const int BatchEntries = 10_000;

    private const int Parallel = 4;

    private readonly MinioDrives _drives = new(calls);

    /// <summary>Merges the hidden keys into the listing of a whole bucket.</summary>
    public async IAsyncEnumerable<SourceVersion> ListAsync(
        SourceBucket bucket, SourceQuery query, [EnumeratorCancellation] CancellationToken token)
    {
        var waiting = new SortedDictionary<ObjectKey, List<SourceVersion>>();
        await foreach (string key in ListPassedAsync(bucket, $"{query.After}", token))
        {
            await SearchBelowAsync(bucket, [key], query, waiting, token);
        }

        await foreach (SourceVersion[] batch in S3Listing.ListAsync(calls, bucket, query, token).Chunk(BatchEntries))
        {
            string[] keys = [.. batch.Select(entry => $"{entry.Key}").Where(key => !key.EndsWith('/')).Distinct()];
            await SearchBelowAsync(bucket, keys, query, waiting, token);
            foreach (SourceVersion entry in batch)
            {
                // With several erasure sets, a key is hidden only in the set of the shorter key.
                waiting.Remove(entry.Key);
                while (waiting.Count > 0 && waiting.First() is var (key, versions) && key.CompareTo(entry.Key) < 0)
                {
                    waiting.Remove(key);
                    await foreach (SourceVersion hidden in ConfirmAsync(bucket, versions, token))
                    {
                        yield return hidden;
                    }
                }

                yield return entry;
            }
        }

        await foreach (SourceVersion hidden in ConfirmAsync(bucket, waiting.Values.SelectMany(all => all), token))
        {
            yield return hidden;
        }
    }

    /// <summary>The versions of a key that is not listed. Without the drives, only a current object is found.</summary>
    public async Task<List<SourceVersion>> ListKeyAsync(SourceBucket bucket, ObjectKey key, CancellationToken token)
    {
        // MinIO would answer for the key without its leading slash.
        if (key.Span.IndexOf((byte)'/') <= 0 || S3Listing.InvalidAtMinio().IsMatch($"{key}")
            || await HeadAsync(bucket, new(HttpMethod.Head, $"{bucket.Name}/{key}"), token) is not { } headers)
        {
            return [];
        }

        if (bucket.ShowsDrives)
        {
            List<SourceVersion> found = await SearchAsync(bucket, MinioDrives.PatternOf(key), token);
            return await ConfirmAsync(bucket, found.Where(one => one.Key == key), token).ToListAsync(token);
        }

        // A listing of one entry looks its prefix up as a key, and has the milliseconds that a header lacks.
        string? id = bucket.HasVersions ? headers.GetValueOrDefault("x-amz-version-id") : null;
        return await S3Listing.ListAsync(calls, bucket, new(key, IsCurrentOnly: true, FirstPage: 1), token)
            .Take(1).Where(one => one.Key == key)
            .Select(one => one with { Id = id == "null" ? null : id, IsHidden = true }).ToListAsync(token);
    }

    /// <summary>The keys up to a position that can hide keys after it: a hides a/b, which follows a.txt.</summary>
    private async IAsyncEnumerable<string> ListPassedAsync(
        SourceBucket bucket, string after, [EnumeratorCancellation] CancellationToken token)
    {
        for (int end = 1; end <= after.Length; end++)
        {
            if ((end == after.Length || after[end] <= '/') && after[end - 1] != '/'
                && await HeadAsync(bucket, new(HttpMethod.Head, $"{bucket.Name}/{after[..end]}"), token) is not null)
            {
                yield return after[..end];
            }
        }
    }

    private Task SearchBelowAsync(
        SourceBucket bucket,
        string[] keys,
        SourceQuery query,
        SortedDictionary<ObjectKey, List<SourceVersion>> waiting,
        CancellationToken token)
    {
        var listed = keys.ToHashSet();
        return OrderedWork.RunAsync(KeyPatterns.Cover(keys).ToAsyncEnumerable(), Parallel, FindAsync, AddAsync, token);

        async Task<List<SourceVersion>> FindAsync(string pattern, CancellationToken stop)
        {
            try
            {
                // The ? keeps the two wildcards apart.
                return await SearchAsync(bucket, $"{pattern}/*?**", stop);
            }
            catch (SourceException fault) when (fault.Fault != SourceFault.Unavailable)
            {
                query.Report?.Differ(
                    Waivers.HiddenKeys, $"{bucket.Name}: keys below {pattern}/ may be missing: {fault.Message}");
                return [];
            }
        }

        Task AddAsync(List<SourceVersion> found)
        {
            foreach (var versions in found.Where(one => one.Key.CompareTo(query.After) > 0).GroupBy(one => one.Key))
            {
                string name = $"{versions.Key}";
                if (name.Index().Any(at => at.Item == '/' && listed.Contains(name[..at.Index])))
                {
                    waiting[versions.Key] = [.. versions];
                }
            }

            return Task.CompletedTask;
        }
    }

    private async Task<List<SourceVersion>> SearchAsync(SourceBucket bucket, string pattern, CancellationToken token)
    {
        try
        {
            return await _drives.SearchAsync(bucket.Name, pattern, token);
        }
        catch (S3ClientException refusal)
        {
            throw SourceException.Refused(S3Calls.Describe(refusal));
        }
    }

    /// <summary>A drive that was away may still have a deleted version.</summary>
    private async IAsyncEnumerable<SourceVersion> ConfirmAsync(
        SourceBucket bucket, IEnumerable<SourceVersion> found, [EnumeratorCancellation] CancellationToken token)
    {
        foreach (SourceVersion version in found)
        {
            ClientRequest request = S3Objects.RequestOf(HttpMethod.Head, bucket, version);
            var headers = await HeadAsync(bucket, request, token);
            if (headers is { Count: > 0 } && !headers.ContainsKey("Content-Length"))
            {
                // A proxy would pack the object.
                headers = await HeadAsync(bucket, request with { UnsignedHeaders = [] }, token);
            }

            if (headers is not null)
            {
                _ = long.TryParse(headers.GetValueOrDefault("Content-Length"), out long size);
                yield return version with { SizeBytes = size, ETag = S3Objects.ETagOf(headers) ?? "" };
            }
        }
    }

    /// <summary>
    /// Returns null if there is no such version, and no headers for a delete marker or an unreadable version. The copy
    /// of the latter reports the cause.
    /// </summary>
    private async Task<Dictionary<string, string>?> HeadAsync(
        SourceBucket bucket, ClientRequest request, CancellationToken token)
    {
        try
        {
            using HttpResponseMessage response =
                await calls.RunOnObjectAsync(bucket.Name, stop => calls.Client.OpenAsync(request, stop), token);
            return S3Objects.HeadersOf(response);
        }
        catch (S3ClientException refusal)
        {
            return refusal.Status == HttpStatusCode.NotFound && refusal.Headers?.Contains("x-amz-delete-marker") != true
                ? null
                : [];
        }
        catch (SourceException fault) when (fault.Fault == SourceFault.Refused)
        {
            return [];
        }
    }
}
