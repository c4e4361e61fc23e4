using Ambry.S3.Requests;
using Ambry.Tests.S3.Auth;

namespace Ambry.Tests.Gateway.Presigned;

/// <summary>Presigns and sends URLs. Paths and parameters are given decoded.</summary>
internal static class PresignedRequests
{
    /// <param name="signed">Headers that the signature covers. The request has them, unless they are dropped.</param>
    public static S3Request Presign(
        this GatewayWorld world,
        string method,
        string path,
        (string, string)[] query,
        params (string, string)[] signed) =>
        new RequestSigner(GatewayWorld.AccessKey, GatewayWorld.Secret, world.Options.Region, world.Time.GetUtcNow())
        {
            Host = world.Address.ToString(),
        }.Presign(method, path, 60, query, signed, PayloadHashOf([.. query, .. signed]));

    public static S3Request PresignOld(
        this GatewayWorld world,
        string method,
        string path,
        (string, string)[] query,
        params (string, string)[] signed) =>
        new OldUrlSigner(GatewayWorld.AccessKey, GatewayWorld.Secret, world.Time.GetUtcNow().ToUnixTimeSeconds() + 60)
        {
            Host = world.Address.ToString(),
            AlsoSigned = ["attributes", "lifecycle", "policy", "publicAccessBlock", "renameObject"],
        }.Presign(method, path, query, signed);

    /// <summary>The same URL with these headers and no others.</summary>
    public static S3Request WithHeaders(this S3Request request, params (string Name, string Value)[] headers)
    {
        var fields = new S3Headers();
        foreach (var (name, value) in headers)
        {
            fields.Add(name, value);
        }

        return request with { Headers = fields };
    }

    public static Task<Answer> SendAsync(this GatewayWorld world, S3Request request, byte[]? body = null) =>
        RawClient.SendAsync(world.Address, GatewayWorld.Head(request, body?.Length), body);

    private static string PayloadHashOf((string Name, string Value)[] fields) =>
        fields.FirstOrDefault(field => field.Name == "x-amz-content-sha256").Value ?? "UNSIGNED-PAYLOAD";
}
