using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Conditions;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>PUT on an object: succeeds only after the bytes and the key are durable.</summary>
internal sealed class PutObjectHandler(IObjectStore store, GatewayOptions options, TimeProvider time, ObjectRules rules)
    : IOperationHandler
{
    private readonly ObjectAppender _appender = new(store, time, rules.Encryption, rules.Checks);

    public S3OperationKind Kind => S3OperationKind.PutObject;

    public Task HandleAsync(S3Call call)
    {
        var conditions = WriteConditions.Parse(call.Request.Headers);
        return ObjectAppender.IsAsked(call) ? AppendAsync(call, conditions) : PutAsync(call, conditions);
    }

    private static Task AnswerAsync(S3Call call, StoredObject stored)
    {
        call.Http.Response.Headers.ETag = $"\"{stored.Version.ETag}\"";
        VersionHeaders.ApplyWritten(call, stored);
        if (stored.Version.Checksum is { } checksum)
        {
            Checksums.Answer(call, checksum);
        }

        return ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }

    private async Task AppendAsync(S3Call call, WriteConditions conditions)
    {
        // If the object does not exist, do not overwrite one that is created concurrently.
        if (await _appender.AppendAsync(call, conditions) is { } stored)
        {
            await AnswerAsync(call, stored);
        }
        else
        {
            await PutAsync(call, new WriteConditions(null, "*"));
        }
    }

    private async Task PutAsync(S3Call call, WriteConditions conditions)
    {
        var metadata = ObjectMetadata.Read(call, options.UserMetadataBytesMax);
        var tags = ObjectTags.Read(call);
        await using var body = RequestBody.Open(call, BodyRules.Object);
        await AnswerAsync(call, await rules.Writer.PutAsync(call, body, metadata, tags, conditions));
    }
}
