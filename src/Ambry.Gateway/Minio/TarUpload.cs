using System.IO.Compression;
using Ambry.Gateway.Archives;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.InProcess;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Replication;
using Ambry.Objects;
using Ambry.S3.Auth;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Ambry.S3.Requests;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Minio;

/// <summary>
/// One PUT of a tar archive whose files become objects. A body is verified only at its end, so the archive is first
/// kept as the part of a multipart upload. One pass then checks its form and the rights for all files, and a second
/// writes each file as PutObject would.
/// </summary>
internal sealed class TarUpload(
    IObjectStore store, ObjectRules rules, GatewayOptions options, S3Call call, ItemCalls items)
{
    private const string Switch = "x-amz-meta-snowball-auto-extract";
    private const string OptionPrefix = "x-amz-meta-minio-snowball-";
    private const string HeaderRecord = "minio.metadata.";
    private const int FilesMax = 100_000;

    /// <summary>Files up to this size are buffered, and written concurrently.</summary>
    private const int SmallBytes = 64 * 1024;

    /// <summary>The beginnings of the headers that the request can give all files, and an entry its own.</summary>
    private static readonly string[] OfBoth =
    [
        ObjectMetadata.UserPrefix, "x-amz-tagging", "x-amz-storage-class", "x-amz-object-lock-", "x-amz-acl",
        "x-amz-grant-", "x-amz-website-redirect-location", "Cache-Control", "Content-Disposition", "Content-Language",
        "Expires", "If-",
    ];

    private static readonly string[] OfRequest = [.. OfBoth, EncryptionHeaders.Name];

    private static readonly string[] OfEntry =
        [.. OfBoth, "Content-Type", "Content-Encoding", "Content-MD5", "x-amz-checksum-"];

    /// <summary>
    /// For a program that is written for AWS, and in a replica, the switch is ordinary metadata of one object.
    /// </summary>
    public static bool IsAsked(S3Call call) => call.Header(Switch) == "true" && call.Replica == ReplicaKind.None
        && call.Header(ChangeOrigins.ReplicaHeader) is null && !MinioReplicas.Claims(call)
        && (call.Permissions.IsLenient || MinioRequests.IsOfSdk(call));

    public async Task RunAsync()
    {
        // A URL's signer has chosen one key, and has not seen the names in the archive.
        if (call.Authentication.IsPresigned || ObjectAppender.IsAsked(call) || !MinioRequests.IsOn(call, Switch))
        {
            throw MinioRequests.Refuse(Switch, " for presigned URLs and appends");
        }

        await call.Shares!.AdmitWorkAsync(call, (2 * S2Stream.BlockBytesMax) + (ItemCalls.ConcurrencyMax * SmallBytes));
        await using var body = RequestBody.Open(call, BodyRules.Object);
        var key = await rules.Encryption.CreateKeyAsync(call);
        var request = new CreateUploadRequest(call.BucketOwner, [], [], null, false) { Fields = key.AddTo([]) };
        var upload = (await store.CreateUploadAsync(call.Path, request, call.Aborted)).Require(call);
        string id = UploadIds.Format(upload.Id);
        try
        {
            var content = key.EncryptPart(RequestBody.ToContent(body));
            var part = (await store.PutPartAsync(call.Path, id, 1, content, call.Aborted)).Require(call);
            var archive = StoredObject.OfPart(call.Path, upload, part).WithDataKey(key.Bytes);
            await foreach (var file in ListAsync(archive))
            {
                await TolerateAsync(items.AuthorizeAsync(file.Put));
            }

            await WriteAllAsync(archive);
            call.Answer("ETag", $"\"{part.ETag}\"");
        }
        finally
        {
            await store.AbortUploadAsync(call.Path, id, CancellationToken.None);
        }

        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }

    private static bool IsAmong(string[] starts, string name) => starts.Any(start => MinioRequests.Begins(name, start));

    private async Task WriteAllAsync(StoredObject archive)
    {
        Dictionary<string, CallArguments> batch = [];
        await foreach (var (put, size) in ListAsync(archive))
        {
            // Of two files with one name, the later one must win.
            if (batch.Count == ItemCalls.ConcurrencyMax || batch.ContainsKey(put.Key))
            {
                await items.ForEachAsync(batch.Values, one => TolerateAsync(WriteAsync(one)));
                batch.Clear();
            }

            if (size > SmallBytes)
            {
                await TolerateAsync(WriteAsync(put));
                continue;
            }

            byte[] content = new byte[size];
            await put.Body.FillAsync(content, call.Aborted);
            batch.Add(put.Key, put with { Body = new MemoryStream(content) });
        }

        await items.ForEachAsync(batch.Values, one => TolerateAsync(WriteAsync(one)));
    }

    private async Task WriteAsync(CallArguments put)
    {
        var item = await items.AuthorizeAsync(put);
        await items.ChangeAsync(item, async () =>
        {
            var conditions = WriteConditions.Parse(item.Request.Headers);
            var (metadata, tags) = (ObjectMetadata.Read(item, options.UserMetadataBytesMax), ObjectTags.Read(item));
            await using var body = S3BodyStream.Create(
                item.Request, S3Authentication.Unsigned(item.Caller), put.Body, BodyRules.Object);
            return (await rules.Writer.PutAsync(item, body, metadata, tags, conditions)).VersionId;
        });
    }

    /// <summary>The client may ask to skip refused files. A fault of the store still fails the request.</summary>
    private async Task TolerateAsync(Task file)
    {
        try
        {
            await file;
        }
        catch (S3Exception refusal) when (refusal.Error.Status < 500 && Option("ignore-errors") == "true"
            && refusal.Error != S3Errors.NoSuchBucket && refusal.Error != S3Errors.InvalidAccessKeyId)
        {
            call.Aborted.ThrowIfCancellationRequested();
        }
    }

    /// <summary>The body of each file can be read until the next one is asked for.</summary>
    private async IAsyncEnumerable<(CallArguments Put, long SizeBytes)> ListAsync(StoredObject archive)
    {
        byte[] magic = new byte[4];
        await using (var start = new JoinedParts(store, call, [archive]))
        {
            await start.TryFillAsync(magic, call.Aborted);
        }

        await using var packed = new JoinedParts(store, call, [archive]);
        await using Stream? unpacked = magic switch
        {
            [0x1F, 0x8B, 8, _] => new GZipStream(packed, CompressionMode.Decompress, leaveOpen: true),
            [0xFF, 6, 0, 0] => new S2Stream(packed),
            _ => null,
        };
        await using var tar = new TarReader(unpacked ?? packed);
        var body = unpacked is null ? tar : call.Rates?.Pace(tar, isUpload: true) ?? tar;
        for (int count = 1; await tar.ReadEntryAsync(call.Aborted) is { } entry; count++)
        {
            ArchiveInput.Require(count <= FilesMax, "it has more than 100,000 entries");
            if (KeyOf(entry) is { } key)
            {
                var put = new CallArguments(S3OperationKind.PutObject, call.BucketName, key);
                yield return (put with { Headers = HeadersOf(entry), Body = body }, entry.SizeBytes);
            }
        }
    }

    /// <summary>Null for a folder that is skipped.</summary>
    private string? KeyOf(TarEntry entry)
    {
        string[] names = [.. entry.Name.Split('/').Where(name => name is not ("" or "."))];
        ArchiveInput.Require(!names.Contains("..") && (entry.IsFolder || names.Length > 0), "a name is empty or '..'");
        return entry.IsFolder && (names.Length == 0 || Option("ignore-dirs") == "true") ? null
            : $"{Option("prefix")?.Trim('/')}/{string.Join('/', names)}{(entry.IsFolder ? "/" : "")}".TrimStart('/');
    }

    private List<KeyValuePair<string, string>> HeadersOf(TarEntry entry)
    {
        var own = new S3Headers();
        foreach (var (record, value) in entry.Attributes.Where(one => MinioRequests.Begins(one.Key, "minio.")))
        {
            string name = MinioRequests.Begins(record, HeaderRecord) ? record[HeaderRecord.Length..] : "";
            own.Add(IsAmong(OfEntry, name) ? name : throw MinioRequests.Refuse(record), value);
        }

        var shared = call.Request.Headers.Fields.Where(one => IsAmong(OfRequest, one.Key) && own[one.Key] is null
            && !IsAmong([Switch, OptionPrefix], one.Key));
        return [.. shared, .. own.Fields, new("Content-Length", $"{entry.SizeBytes}")];
    }

    private string? Option(string name) => call.Header(OptionPrefix + name);
}
