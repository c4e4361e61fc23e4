using System.Buffers;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Payload;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>Sets, returns and removes the bucket settings that are stored as S3 response documents.</summary>
internal static class BucketDocuments
{
    /// <summary>AWS requires a body digest for CORS rules and bucket tags.</summary>
    public static readonly BodyRules WithDigest = BodyRules.Document with { RequiresIntegrityHeader = true };

    /// <summary>Checks that the bucket exists, then reads the request body.</summary>
    public static async Task<ReadOnlyMemory<byte>> ReadAsync(
        IObjectStore store, S3Call call, BodyRules rules, int bytesMax)
    {
        (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        return await RequestBody.ReadDocumentAsync(call, rules, bytesMax);
    }

    /// <param name="name">One of <see cref="BucketSettingNames"/>.</param>
    /// <param name="document">Null removes it.</param>
    public static async Task KeepAsync(
        IObjectStore store, S3Call call, string name, IXmlDocument? document, int status)
    {
        var value = document is null ? (ReadOnlyMemory<byte>?)null : ToBytes(document);
        (await store.SetBucketSettingAsync(call.Bucket, name, value, call.Aborted)).Require(call);
        await ResponseDocuments.WriteEmptyAsync(call, status);
    }

    /// <summary>Responds with the document, or with the given error when it is unset.</summary>
    public static async Task AnswerAsync(IObjectStore store, S3Call call, string name, S3Error absence)
    {
        var bucket = (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        await AnswerAsync(call, await store.FindBucketSettingAsync(bucket, name, call.Aborted), absence);
    }

    /// <param name="document">Null or empty when there is none.</param>
    public static Task AnswerAsync(S3Call call, ReadOnlyMemory<byte>? document, S3Error absence) =>
        document is { IsEmpty: false } text
            ? ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, text)
            : throw Absent(call, absence);

    public static S3Exception Absent(S3Call call, S3Error absence) =>
        new(absence) { Extras = [new("BucketName", call.BucketName)] };

    public static ReadOnlyMemory<byte> ToBytes(IXmlDocument document)
    {
        var buffer = new ArrayBufferWriter<byte>(1024);
        document.WriteTo(new XmlOutput(buffer));
        return buffer.WrittenSpan.ToArray();
    }
}
