using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>Generated CORS rules. Any other rules are set through S3.</summary>
public static class CorsApi
{
    public static readonly AdminOperation<AllowUploadsRequest, TextLine> AllowUploads = new(
        "POST /buckets/{bucket}/cors/uploads",
        "ambry:PutUploadCors",
        OperatorRight.Operate,
        "Allows uploads from the web pages of more origins.")
    {
        Page = "clients.md#uploads-from-web-pages",
        BodyBytesMax = 2 * AdminOperation.SmallBodyBytesMax,
        Malformed = AdminError.Invalid("the body has to be {\"origins\": [\"https://…\"]}"),
    };
}

public sealed record AllowUploadsRequest(string Bucket, IReadOnlyList<string> Origins);

[JsonSerializable(typeof(AllowUploadsRequest))]
internal sealed partial class CorsJson : JsonSerializerContext;
