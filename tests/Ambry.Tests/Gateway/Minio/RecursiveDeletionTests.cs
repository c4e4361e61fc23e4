using Ambry.Tests.S3.Auth;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Minio;

public sealed class RecursiveDeletionTests : ExtensionTest
{
    private const string Force = "|x-minio-force-delete: true";

    [Theory]
    [InlineData("d", "d.txt dx x")]
    [InlineData("d/", "d d d.txt dx x")]
    [InlineData("d?versionId=null", "d d.txt d/ d/a d/a d/s/b dx x")]
    public async Task All_versions_of_the_key_and_of_its_folder_go(string target, string left)
    {
        await PutAllAsync("d d.txt d/ d/a");
        await SetVersioningAsync();
        await PutAllAsync("d d/s/b dx");
        await ExpectAsync("204", Owner, "DELETE /bucket/d/a");
        await ExpectAsync("204", Owner, $"DELETE /bucket/{target}{Force}");
        (await ListKeysAsync()).ShouldBe(left);
    }

    [Fact]
    public async Task A_missing_right_removes_nothing()
    {
        await PutAllAsync("d/a d/b");
        foreach (string deny in new[] { Deny("DeleteObject", "bucket/d/b"), Deny("ListBucket", "bucket") })
        {
            Attach(Ann, Allow("*", "*"), deny);
            await ExpectAsync(Denied, Ann, "DELETE /bucket/d" + Force);
            await ExpectAsync(Denied, Ann, "DELETE /bucket" + Force);
        }

        Attach(Ann, Allow("*", "*"), Deny("ForceDeleteBucket DeleteObjectVersion", "*"));
        await ExpectAsync(Denied, Ann, "DELETE /bucket" + Force);
        await SetVersioningAsync();
        await ExpectAsync(Denied, Ann, "DELETE /bucket/x" + Force);
        await ExpectAsync("501 NotImplemented", Owner, "DELETE /bucket/d|If-Match: *" + Force);
        (await ListKeysAsync()).ShouldBe("d/a d/b x");
        await ExpectAsync("204", Owner, "DELETE /bucket" + Force);
        await ExpectAsync("404", Owner, "HEAD /bucket");
    }

    [Fact]
    public async Task The_header_must_be_signed()
    {
        var request = Signer(Owner).SignHeader("DELETE", "/bucket/x", null, null, RequestSigner.EmptyHash);
        request.Headers.Add("x-minio-force-delete", "true");
        Show(await RawClient.SendAsync(World.Address, GatewayWorld.Head(request, 0), [])).ShouldBe(Denied);
    }
}
