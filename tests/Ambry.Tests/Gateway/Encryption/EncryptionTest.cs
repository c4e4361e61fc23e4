using System.Security.Cryptography;
using System.Text;
using Ambry.Gateway;
using Ambry.Router;
using Shouldly;

namespace Ambry.Tests.Gateway.Encryption;

/// <summary>A gateway with the master key "first", which accepts customers' keys without TLS.</summary>
public abstract class EncryptionTest : GatewayTest
{
    private protected const string Sse = "x-amz-server-side-encryption";
    private protected const string Secret = "the plaintext that must not reach a disk";

    private protected override GatewayOptions Options => new() { AllowsCustomerKeysWithoutTls = true };

    /// <summary>The headers that write an object: plain, s3, a customer's key c1 or c2, or a master key.</summary>
    private protected static (string, string)[] Writing(string kind) => kind switch
    {
        "plain" or "c1" or "c2" => Reading(kind),
        "s3" => [(Sse, "AES256")],
        _ => [(Sse, "aws:kms"), (Sse + "-aws-kms-key-id", kind)],
    };

    private protected static (string, string)[] Reading(string kind, string prefix = Sse)
    {
        byte[] key = SHA256.HashData(Encoding.ASCII.GetBytes(kind));
        return kind is not ("c1" or "c2") ? [] :
        [
            (prefix + "-customer-algorithm", "AES256"),
            (prefix + "-customer-key", Convert.ToBase64String(key)),
            (prefix + "-customer-key-MD5", Convert.ToBase64String(Md5Of(key))),
        ];
    }

    private protected static (string, string)[] From(string key, string kind) =>
        [("x-amz-copy-source", "bucket/" + key), .. Reading(kind, "x-amz-copy-source-server-side-encryption")];

    private protected static byte[] Md5Of(byte[] bytes) =>
        CryptographicOperations.HashData(HashAlgorithmName.MD5, bytes);

    private protected static async Task<Answer> OkAsync(Task<Answer> request)
    {
        Answer answer = await request;
        answer.Status.ShouldBeInRange(200, 206, answer.Status > 206 ? answer.Text : "");
        return answer;
    }

    private protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        await World.Kms.CreateAsync("first", null, default);
    }

    private protected Task<Answer> WriteAsync(string key, string kind) =>
        OkAsync(World.PutAsync("/bucket/" + key, Secret, Writing(kind)));

    private protected async Task ShouldReadAsync(string key, string kind = "plain") =>
        (await World.GetAsync("/bucket/" + key, Reading(kind))).Text.ShouldBe(Secret);

    private protected async Task<string> BeginAsync(string kind) =>
        (await OkAsync(World.SendAsync("POST", "/bucket/parts", [("uploads", "")], Writing(kind)))).Value("UploadId")!;

    private protected Task<Answer> ConfigureAsync(string rule) => World.SendAsync(
        "PUT",
        "/bucket",
        [("encryption", "")],
        body: Encoding.UTF8.GetBytes(
            $"<ServerSideEncryptionConfiguration><Rule>{rule}</Rule></ServerSideEncryptionConfiguration>"));

    private protected Task<Answer> SetDefaultAsync(string algorithm, string keyId = "") => ConfigureAsync(
        $"<ApplyServerSideEncryptionByDefault><SSEAlgorithm>{algorithm}</SSEAlgorithm>"
        + $"<KMSMasterKeyID>{keyId}</KMSMasterKeyID></ApplyServerSideEncryptionByDefault>");

    private protected async Task<int> CountPlainBlobsAsync()
    {
        int count = 0;
        var router = World.Store.Router;
        foreach (var id in router.Live)
        {
            long size = (await router.GetPropertiesAsync(id, default)).Properties!.SizeBytes;
            await using var reader = (await router.OpenReadAsync(id, 0, size, ReadScope.Live, default)).Reader!;
            count += (await reader.ReadAsync(default)).Span.IndexOf(Encoding.ASCII.GetBytes(Secret)) < 0 ? 0 : 1;
        }

        return count;
    }
}
