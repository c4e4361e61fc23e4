using System.Net;
using System.Text;
using Ambry.Import.Sources;
using Ambry.S3.Client;

namespace Ambry.Integration.Tests.Mutation;

/// <summary>The listings and errors of an import's source, and the files that list MinIO's hidden keys.</summary>
internal static class ListingSamples
{
    private const string Facts =
        "<LastModified>2026-01-02T03:04:05.678Z</LastModified><ETag>&quot;e&quot;</ETag><Size>12</Size>";

    private const string Objects =
        "<ListBucketResult><IsTruncated>false</IsTruncated><NextContinuationToken>t</NextContinuationToken>"
        + $"<EncodingType>url</EncodingType><Contents><Key>a+%C3%A4</Key>{Facts}</Contents>"
        + "<CommonPrefixes><Prefix>b/</Prefix></CommonPrefixes></ListBucketResult>";

    private const string Versions =
        "<ListVersionsResult><IsTruncated>false</IsTruncated><NextKeyMarker>b</NextKeyMarker>"
        + $"<Version><Key>a</Key><VersionId>1</VersionId><IsLatest>true</IsLatest>{Facts}</Version>"
        + $"<Version><Key>a</Key><VersionId>null</VersionId><IsLatest>false</IsLatest>{Facts}</Version>"
        + $"<DeleteMarker><Key>b</Key><VersionId>2</VersionId>{Facts}</DeleteMarker></ListVersionsResult>";

    private const string Buckets = "<ListAllMyBucketsResult><Buckets><Bucket><Name>media</Name>"
        + "<CreationDate>2026-01-02T03:04:05Z</CreationDate></Bucket></Buckets></ListAllMyBucketsResult>";

    private const string Error = "<Error><Code>Wrong</Code><Message>No.</Message><Region>eu</Region></Error>";

    private static readonly SourceBucket Plain = new("media", false, false, false);
    private static readonly SourceBucket Versioned = Plain with { HasVersions = true };

    private static readonly byte[] Meta = Convert.FromHexString(
        "584c322001000300c60000002c030201c42495c410000102030405060708090a0b0c0d0e0f"
        + "d318f66e0f8944ba18c404010203040100c40180");

    public static MutationTarget Create() => new(
        fault => fault is SourceException,
        [
            new("objects", Objects, page => ListAsync(Plain, page)),
            new("versions", Versions, page => ListAsync(Versioned, page)),
            new("versions of Google", Versions, page => ListAsync(Versioned with { IsGoogle = true }, page)),
            new("versions of SeaweedFS", Versions, page => ListAsync(Versioned with { IsSeaweed = true }, page)),
            new("endless versions", Versions.Replace("ted>false", "ted>true"), page => FailAsync(page, 200)),
            new("buckets", Buckets, page => AskAsync(page, 200, source => source.ListBucketsAsync(default))),
            new("objects for mc", Objects, page => AskAsync(page, 200, ListPlainlyAsync)),
            new("error", Error, page => FailAsync(page, 400)),
            new("error of MinIO", """{"Code":"Wrong","Message":"No.","Region":"eu"}""", page => FailAsync(page, 400)),
            new("xl.meta", Meta, file => InspectAsync(Drive(file))) { FixedBytes = 4 << 20 },
            new("path of xl.meta", "d/media/a/xl.meta", path => InspectAsync(Drive(Meta, path))),
            new("archive of a drive", Drive(Meta), InspectAsync) { FixedBytes = 4 << 20 },
        ]);

    private static byte[] Drive(byte[] meta, byte[]? path = null) => FixedSource.Zip(
    [
        ("d/.minio.sys/format.json", []),
        (path is [_, ..] ? Encoding.UTF8.GetString([.. path.Take(4096)]) : "d/media/a/xl.meta", meta),
    ]);

    private static Task<bool> InspectAsync(byte[] archive) =>
        Task.FromResult(MinioDrives.Unpack(archive, zip => MinioDrives.VersionsIn(zip, "media")) is not []);

    private static Task<bool> ListAsync(SourceBucket bucket, byte[] page, int status = 200) =>
        AskAsync(page, status, source => source.ListAsync(bucket, new(), default).CountAsync().AsTask());

    private static async Task ListPlainlyAsync(S3Source source)
    {
        try
        {
            await source.Calls.Client.ListObjectsAsync("media", "", "/", default).CountAsync();
        }
        catch (S3ClientException refusal)
        {
            throw SourceException.Refused(refusal.Message);
        }
    }

    /// <summary>Returns whether the failure was understood.</summary>
    private static async Task<bool> FailAsync(byte[] page, int status)
    {
        try
        {
            return await ListAsync(Versioned, page, status);
        }
        catch (SourceException fault)
        {
            return fault.Message.Contains("Wrong") || fault.Message.Contains("does not advance");
        }
    }

    private static async Task<bool> AskAsync(byte[] page, int status, Func<S3Source, Task> ask)
    {
        var http = new HttpClient(new FixedSource(page, (HttpStatusCode)status));
        using var source = new S3Source(http, new(FixedSource.ClientOf(http), isPatient: false, TimeProvider.System));
        await ask(source);
        return true;
    }
}
