using System.Text;
using Ambry.Gateway.Archives;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Listing;
using Ambry.S3.Names;
using Ambry.S3.Operations;
using Ambry.S3.Requests;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.StaticFiles;
using Microsoft.Extensions.Primitives;

namespace Ambry.Gateway.Minio;

/// <summary>
/// With x-minio-extract, "a.zip/" is a folder of the archive's files. Reading or listing them needs the right to read
/// the archive. They have its time, and no ETag. Thread safe.
/// </summary>
internal sealed class ZipHandler(IObjectStore store, ObjectEncryption encryption, TimeProvider time)
{
    private static readonly Comparer<byte[]> InByteOrder =
        Comparer<byte[]>.Create((one, other) => one.AsSpan().SequenceCompareTo(other));

    private FileExtensionContentTypeProvider Types => field ??= new();

    /// <summary>Makes the archive the target of a read, before that is authorized.</summary>
    public static void Retarget(S3Call call)
    {
        var key = call.Target.Key.Span;
        if (call.Operation.Kind is S3OperationKind.GetObject or S3OperationKind.HeadObject
            && ArchiveLengthOf(key) is > 0 and var length && MinioRequests.IsOn(call, MinioRequests.Extract))
        {
            call.ArchivedName = key[(length + 1)..].ToArray();
            call.Target = call.Target.WithKey(key[..length].ToArray());
        }
    }

    public static bool IsListing(S3Call call) =>
        call.Parameter("prefix")?.Contains(".zip/", StringComparison.Ordinal) == true
        && MinioRequests.IsOn(call, MinioRequests.Extract);

    public async Task ReadAsync(S3Call call, byte[] name)
    {
        ObjectHeaders.CheckOverrides(call);
        if ((call.Header("Range") ?? call.Parameter("partNumber")) is not null)
        {
            throw new S3Exception(S3Errors.InvalidRange, "A file in an archive can only be read whole.");
        }

        await call.Shares!.AdmitWorkAsync(call, ZipReader.MemoryBytes);
        var archive = (await store.FindTargetAsync(call)).Require(call);
        var reader = await OpenAsync(call, archive);
        var file = await reader.ListAsync().FirstOrDefaultAsync(one => one.Name.SequenceEqual(name), call.Aborted)
            ?? throw new S3Exception(S3Errors.NoSuchKey, "The archive has no such file.");
        ObjectSelection.CheckConditions(call, archive, time);
        var response = call.Http.Response;
        response.ContentLength = file.SizeBytes;
        response.ContentType = Types.TryGetContentType(Encoding.UTF8.GetString(name), out string? type)
            ? type
            : ObjectMetadata.DefaultContentType;
        response.Headers.LastModified = S3Dates.FormatHttp(archive.Version.LastModified);

        // Many caches ignore Vary, and would serve the file in place of an object with this key.
        response.Headers.Vary = StringValues.Concat(response.Headers.Vary, MinioRequests.Extract);
        response.Headers.CacheControl = call.Caller.IsOfAccount ? null : "private";
        ObjectHeaders.ApplyOverrides(call);
        if (call.Operation.Kind == S3OperationKind.GetObject)
        {
            await foreach (var block in reader.ReadAsync(file))
            {
                if (call.Rates?.LimitsBytes(isUpload: false) == true)
                {
                    await call.Rates.Pace(new MemoryStream(block.ToArray()), false)
                        .CopyToAsync(response.Body, call.Aborted);
                }
                else
                {
                    await response.Body.WriteAsync(block, call.Aborted);
                }

                call.BytesSent += block.Length;
            }
        }
    }

    public async Task ListAsync(S3Call call, ItemCalls items)
    {
        var query = call.Operation.Kind == S3OperationKind.ListObjectsV2
            ? ListObjectsQuery.ParseV2(call.Target.Query)
            : throw MinioRequests.Refuse(MinioRequests.Extract, $" for {call.OperationName}");
        await call.Shares!.AdmitWorkAsync(call, ZipReader.MemoryBytes);
        string key = Encoding.UTF8.GetString(query.Prefix.Span[..ArchiveLengthOf(query.Prefix.Span)]);
        var read = await items.AuthorizeAsync(new(S3OperationKind.GetObject, call.BucketName, key)
        {
            Headers = call.Request.Headers.Fields.Where(one => MinioRequests.Begins(one.Key, CustomerKey.TargetPrefix)),
        });
        var archive = (await store.FindTargetAsync(read)).Require(read);
        var first = await FindFirstAsync(await OpenAsync(read, archive), read.Target.Key, query);
        var page = first.Take(query.MaxKeys).ToList();
        await ListObjectsV2Handler.AnswerAsync(call, query, new ListingPage(
            new Files(page.FindAll(one => one.Value is not null), archive.Version.LastModified),
            [.. page.Where(one => one.Value is null).Select(one => (ReadOnlyMemory<byte>)one.Key)],
            page.LastOrDefault().Key,
            IsTruncated: page.Count > 0 && first.Count > page.Count));
    }

    /// <summary>Zero if the key leads into no archive.</summary>
    private static int ArchiveLengthOf(ReadOnlySpan<byte> key) =>
        key.IndexOf(".zip/"u8) is >= 0 and var at ? at + ".zip".Length : 0;

    /// <summary>Returns the page and one more item, each with its size; a common prefix has none.</summary>
    private static async Task<SortedList<byte[], long?>> FindFirstAsync(
        ZipReader reader, ReadOnlyMemory<byte> archive, ListObjectsQuery query)
    {
        var first = new SortedList<byte[], long?>(InByteOrder);
        await foreach (var file in reader.ListAsync())
        {
            byte[] key = [.. archive.Span, (byte)'/', .. file.Name];
            if (!key.AsSpan().StartsWith(query.Prefix.Span))
            {
                continue;
            }

            int at = query.Delimiter.IsEmpty ? -1 : key.AsSpan(query.Prefix.Length).IndexOf(query.Delimiter.Span);
            byte[] shown = at < 0 ? key : key[..(query.Prefix.Length + at + query.Delimiter.Length)];
            ArchiveInput.Require(shown.Length <= S3Target.KeyLengthMaxBytes, "a name is too long for a key");
            if (query.After.Span.SequenceCompareTo(key) < 0 && !query.After.Span.SequenceEqual(shown)
                && first.TryAdd(shown, at < 0 ? file.SizeBytes : null) && first.Count > query.MaxKeys + 1)
            {
                first.RemoveAt(first.Count - 1);
            }
        }

        return first;
    }

    private async Task<ZipReader> OpenAsync(OperationCall call, StoredObject archive)
    {
        archive = archive.WithDataKey(await encryption.UnlockAsync(call, archive));
        return new ZipReader(archive.Version.SizeBytes, OpenRangeAsync, call.Aborted);

        async Task<Stream> OpenRangeAsync(long offset, long length) => new ObjectReaderStream(
            (await store.OpenReadAsync(archive, offset, length, call.Aborted)).Require(call), length, hashes: null);
    }

    private sealed class Files(List<KeyValuePair<byte[], long?>> files, DateTimeOffset modified) : IXmlObjects
    {
        public int Count => files.Count;

        public XmlObject this[int index] =>
            new() { Key = files[index].Key, LastModified = modified, ETag = [], SizeBytes = files[index].Value!.Value };
    }
}
