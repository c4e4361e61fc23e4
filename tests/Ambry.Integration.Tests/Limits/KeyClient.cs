using System.Text;
using Ambry.Integration.Tests.Support;
using Ambry.S3.Auth;
using Ambry.S3.Minio;
using Ambry.Tests.S3.Auth;

namespace Ambry.Integration.Tests.Limits;

/// <summary>Signs requests of S3, STS and MinIO's admin API with any key.</summary>
public sealed record KeyClient(TestServer Server, string AccessKey, string? Token = null)
{
    public string SecretKey { get; init; } = TestServer.SecretKey;

    /// <summary>Allows reading the keys that begin with a name. 19.8 KB of text compile to over a megabyte.</summary>
    public static string CostlyPolicy(string name) => $$$"""
        {"Statement":[{"Effect":"Allow","Action":"s3:*","Resource":["arn:aws:s3:::*/{{{name}}}*","arn:aws:s3:::*/all*"],
        "Condition":{"StringNotLike":{"aws:Referer":[{{{string.Join(',', Enumerable.Repeat("\"*?b*\"", 2800))}}}]}} }]}
        """;

    /// <param name="line">Such as "GET /bucket?prefix=a", not escaped.</param>
    public byte[] Sign(string line, byte[]? body = null, params (string, string)[] headers)
    {
        string[] words = line.Split(' ', '?');
        (string, string)[] query =
            [.. words.Skip(2).SelectMany(all => all.Split('&')).Select(one => (one.Split('=')[0], one.Split('=')[1]))];
        var signer = new RequestSigner(AccessKey, SecretKey, TestServer.Region, TimeProvider.System.GetUtcNow())
        {
            Host = $"127.0.0.1:{Server.Port}",
            Service = line.Contains("?Action=", StringComparison.Ordinal) ? "sts" : "s3",
        };
        headers = Token is null ? headers : [.. headers, ("x-amz-security-token", Token)];
        var request = signer.SignHeader(words[0], words[1], query, headers, RequestSigner.Sha256Hex(body ?? []));
        return [.. Encoding.UTF8.GetBytes(SignedClient.Head(request, body?.Length ?? 0)), .. body ?? []];
    }

    public async Task<RawResponse> SendAsync(string line, byte[]? body = null)
    {
        await using var connection = await RawConnection.OpenAsync(Server);
        await connection.SendAsync(Sign(line, body));
        return await connection.ReceiveAsync();
    }

    public async Task<RawResponse> SucceedAsync(string line, byte[]? body = null)
    {
        RawResponse answer = await SendAsync(line, body);
        answer.Status.ShouldBeInRange(200, 206, $"{AccessKey}: {line}: {answer.Code}");
        return answer;
    }

    /// <summary>Encrypts a body of MinIO's admin API.</summary>
    public byte[] Seal(string json) => MinioPayload.Seal(
        new S3Credential(AccessKey, Encoding.UTF8.GetBytes(SecretKey), "", ""), Encoding.UTF8.GetBytes(json));

    /// <summary>Adds a MinIO user that may read, list and listen.</summary>
    public async Task<KeyClient> AddReaderAsync(string name)
    {
        await SucceedAsync("PUT /minio/admin/v3/add-canned-policy?name=look", """
            {"Statement":[{"Effect":"Allow","Action":["s3:Get*","s3:List*","s3:Listen*"],"Resource":"arn:aws:s3:::*"}]}
            """u8.ToArray());
        await SucceedAsync(
            $"PUT /minio/admin/v3/add-user?accessKey={name}", Seal($$"""{"secretKey":"{{SecretKey}}"}"""));
        await SucceedAsync($"PUT /minio/admin/v3/set-user-or-group-policy?policyName=look&userOrGroup={name}");
        return this with { AccessKey = name };
    }

    public async Task<KeyClient> AddServiceAccountAsync(string name, string policy = "null")
    {
        await SucceedAsync(
            "PUT /minio/admin/v3/add-service-account",
            Seal($$"""{"accessKey":"{{name}}","secretKey":"{{SecretKey}}","policy":{{policy}}}"""));
        return this with { AccessKey = name };
    }

    public async Task<KeyClient> StartSessionAsync(string policy)
    {
        RawResponse answer = await SucceedAsync(
            "POST /?Action=AssumeRole", Encoding.UTF8.GetBytes($"Policy={Uri.EscapeDataString(policy)}"));
        return new(Server, answer.Element("AccessKeyId"), answer.Element("SessionToken"))
        {
            SecretKey = answer.Element("SecretAccessKey"),
        };
    }
}
