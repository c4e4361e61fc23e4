using Ambry.Gateway.Pipeline;
using Ambry.S3.Errors;
using Ambry.S3.Payload;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>
/// ACLs are disabled, as in a new AWS bucket: the bucket owner owns every object. Clients can read this private ACL and
/// write it back unchanged.
/// </summary>
internal static class PrivateAcl
{
    private const string CannedHeader = "x-amz-acl";

    public static Task AnswerAsync(S3Call call) => ResponseDocuments.WriteAsync(
        call, StatusCodes.Status200OK, new PrivateAclDocument(call.Owners.Show(call.BucketOwner)));

    /// <summary>Accepts only a request that changes nothing. Other canned ACLs were rejected earlier.</summary>
    public static async Task CheckAsync(S3Call call, GatewayOptions options)
    {
        var body = await RequestBody.ReadDocumentAsync(call, BodyRules.Document, options.SmallDocumentBytesMax);
        if (call.Header(CannedHeader) is not null)
        {
            if (!body.IsEmpty)
            {
                throw new S3Exception(S3Errors.UnexpectedContent);
            }
        }
        else if (body.IsEmpty)
        {
            throw new S3Exception(S3Errors.MissingSecurityHeader) { Extras = [new("MissingHeaderName", CannedHeader)] };
        }
        else if (!AccessControlPolicy.Parse(body).IsPrivateTo(call.BucketOwner))
        {
            throw new S3Exception(S3Errors.AccessControlListNotSupported);
        }
    }
}
