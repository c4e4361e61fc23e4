using Ambry.Metadata;
using Ambry.S3.Client;

namespace Ambry.Import.Sources;

/// <summary>An S3 endpoint as a source. It sends only GET and HEAD. Thread safe.</summary>
/// <param name="http">Belongs to this source.</param>
internal sealed class S3Source(HttpClient http, S3Calls calls) : IImportSource
{
    /// <summary>Most keys have few versions, and the rest of a page is other keys.</summary>
    private const int KeyPage = 8;

    private readonly S3Objects _objects = new(calls);
    private readonly HiddenKeys _hidden = new(calls);

    public S3Calls Calls => calls;

    public async Task<IReadOnlyDictionary<string, DateTimeOffset?>> ListBucketsAsync(CancellationToken token)
    {
        try
        {
            var buckets = await calls.RunAsync(calls.Client.ListBucketsAsync, token);
            return buckets.DistinctBy(bucket => bucket.Name).ToDictionary(bucket => bucket.Name, bucket => bucket.Time);
        }
        catch (S3ClientException refusal)
        {
            throw SourceException.Refused($"the buckets cannot be listed: {S3Calls.Describe(refusal)}");
        }
    }

    public Task<SourceSettings> ReadSettingsAsync(string bucket, CancellationToken token) =>
        new S3Settings(calls, bucket).ReadAsync(token);

    public IAsyncEnumerable<SourceVersion> ListAsync(SourceBucket bucket, SourceQuery query, CancellationToken token)
    {
        IAsyncEnumerable<SourceVersion> listing = query.FindsHidden && bucket.ShowsDrives
            ? _hidden.ListAsync(bucket, query, token)
            : S3Listing.ListAsync(calls, bucket, query, token);
        return !bucket.HasVersions || query.IsCurrentOnly ? listing
            : bucket.IsSeaweed ? SeaweedVersions.CorrectAsync(listing, calls, bucket.Name, token)
            : bucket.IsGoogle ? GoogleVersions.CorrectAsync(listing)
            : listing;
    }

    public async Task<IReadOnlyList<SourceVersion>> ListKeyAsync(
        SourceBucket bucket, ObjectKey key, CancellationToken token)
    {
        List<SourceVersion> listed = await ListAsync(bucket, new SourceQuery(key, FirstPage: KeyPage), token)
            .TakeWhile(version => version.Key == key).Take(KeyGroups.VersionsMax + 1).ToListAsync(token);
        return listed.Count == 0 && bucket.IsMinio ? await _hidden.ListKeyAsync(bucket, key, token) : listed;
    }

    public Task<SourceObject> OpenAsync(
        SourceBucket bucket, SourceVersion version, bool withContent, CancellationToken token) =>
        _objects.OpenAsync(bucket, version, withContent, token);

    public Task<SourceLabels> ReadLabelsAsync(SourceBucket bucket, SourceVersion version, CancellationToken token) =>
        _objects.ReadLabelsAsync(bucket, version, headers: null, token);

    public Task<Stream> OpenRangeAsync(
        SourceBucket bucket, SourceVersion version, long offset, long length, CancellationToken token) =>
        _objects.OpenRangeAsync(bucket, version, offset, length, token);

    public void Dispose() => http.Dispose();
}
