using Ambry.Access;
using Ambry.Gateway.Authorization;
using Ambry.Objects;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Authorization;

/// <summary>The bucket's settings change after a write was authorized and before its key is committed.</summary>
public sealed class SettingsDuringUploadTests : AccessTest
{
    private const string Encryption = "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"
        + "<SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule>"
        + "</ServerSideEncryptionConfiguration>";

    private const string Encrypted = "x-amz-server-side-encryption: AES256";

    [Theory]
    [InlineData("put")]
    [InlineData("form")]
    [InlineData("copy")]
    public async Task A_public_acl_is_refused_once_it_is_blocked(string write)
    {
        await SetOwnershipAsync();
        int blobs = World.Store.Router.Live.Count;
        Meanwhile("publicAccessBlock", Block("BlockPublicAcls"));

        Show(await (write switch
        {
            "put" => SendAsync(Owner, $"PUT /bucket/new|{PublicRead}", "a"),
            "form" => PostAsync(Owner, "new", ("acl", "public-read")),
            _ => SendAsync(Owner, $"PUT /bucket/new|{PublicRead}|x-amz-copy-source: bucket/x|{Encrypted}"),
        })).ShouldBe(Denied);

        await ExpectAsync("404 NoSuchKey", Owner, "GET /bucket/new");
        World.Store.Router.Live.Count.ShouldBe(blobs);
    }

    [Fact]
    public async Task A_copy_that_reads_its_source_for_a_checksum_meets_the_block_too()
    {
        await SetOwnershipAsync();
        var store = World.Store.Objects;
        Task blocked = Task.CompletedTask;
        ((FaultyObjectStore)store).AfterFindObject = () => blocked = store.SetBucketSettingAsync(
            "bucket",
            BucketSettingNames.PublicAccessBlock,
            BlockCodec.Write(PublicAccessBlock.BlockPublicAcls),
            default).AsTask();

        await ExpectAsync(
            Denied, Owner, $"PUT /bucket/new|{PublicRead}|x-amz-copy-source: bucket/x|x-amz-checksum-algorithm: SHA1");

        await blocked;
    }

    [Fact]
    public async Task The_ownership_at_the_end_decides_the_owner()
    {
        await SetOwnershipAsync();
        await ExpectAsync("200", Owner, "PUT /bucket?acl|x-amz-acl: public-read-write");
        Meanwhile("ownershipControls", Ownership("BucketOwnerPreferred"));

        await ExpectAsync("200", Other, "PUT /bucket/new|x-amz-acl: bucket-owner-full-control", "a");

        (await ExpectAsync("200", Owner, "GET /bucket/new?acl")).Values("ID")[0].ShouldBe(Owner);
    }

    [Fact]
    public async Task Plaintext_must_be_sent_again_once_the_bucket_encrypts()
    {
        Meanwhile("encryption", Encryption);

        await ExpectAsync("503 ServiceUnavailable", Owner, "PUT /bucket/new", "a");

        await ExpectAsync("404 NoSuchKey", Owner, "GET /bucket/new");
        (await ExpectAsync("200", Owner, "PUT /bucket/new", "a"))["x-amz-server-side-encryption"].ShouldBe("AES256");
    }

    [Fact]
    public async Task A_change_that_does_not_concern_the_write_lets_it_pass()
    {
        Meanwhile("encryption", Encryption);
        await ExpectAsync("200", Owner, $"PUT /bucket/new|{Encrypted}", "a");

        await SetOwnershipAsync();
        Meanwhile("ownershipControls", Ownership("BucketOwnerEnforced"));
        await ExpectAsync("200", Owner, $"PUT /bucket/new|{PublicRead}", "b");
        (await ExpectAsync("200", Owner, "GET /bucket/new")).Text.ShouldBe("b");
    }

    private void Meanwhile(string setting, string document) => World.Store.BeforeInstall = () =>
    {
        World.Store.BeforeInstall = null;
        return ExpectAsync("200", Owner, $"PUT /bucket?{setting}", document);
    };
}
