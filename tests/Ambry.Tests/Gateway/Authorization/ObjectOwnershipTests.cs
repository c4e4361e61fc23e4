using Ambry.Access;
using Ambry.Access.Acls;
using Ambry.Gateway.Authorization;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Authorization;

public sealed class ObjectOwnershipTests : AccessTest
{
    [Fact]
    public async Task Acls_are_rejected_by_default_and_sleep_while_they_are_disabled()
    {
        const string OfBucket = "400 InvalidBucketAclWithObjectOwnership";
        foreach (var acl in new[] { PublicRead, "x-amz-grant-read: id=1", "x-amz-acl: aws-exec-read" })
        {
            await ExpectAsync("400 AccessControlListNotSupported", Owner, $"PUT /bucket/x|{acl}");
            await ExpectAsync(OfBucket, Owner, $"PUT /new|{acl}");
        }

        await SetOwnershipAsync();
        await ExpectAsync("200", Owner, $"PUT /bucket/x|{PublicRead}");
        await ExpectAsync("200", Owner, $"PUT /bucket?acl|{PublicRead}");
        await ExpectAsync(OfBucket, Owner, "PUT /bucket?ownershipControls", Ownership("BucketOwnerEnforced"));
        await ExpectAsync("200", Owner, "PUT /bucket?acl|x-amz-acl: private");
        await SetOwnershipAsync("BucketOwnerEnforced");
        await ExpectAsync(Denied, Anonymous, "GET /bucket/x");
        (await SendAsync(Owner, "GET /bucket/x?acl")).Values("Permission").ShouldBe(["FULL_CONTROL"]);
        await ExpectAsync("204", Owner, "DELETE /bucket?ownershipControls");
        await ExpectAsync("200", Anonymous, "GET /bucket/x");
    }

    [Theory]
    [InlineData("/bucket", "read", "GET /bucket")]
    [InlineData("/bucket", "write", "PUT /bucket/y")]
    [InlineData("/bucket", "read-acp", "GET /bucket?acl")]
    [InlineData("/bucket", "write-acp", "PUT /bucket?acl")]
    [InlineData("/bucket/x", "read", "GET /bucket/x")]
    [InlineData("/bucket/x", "read-acp", "GET /bucket/x?acl")]
    [InlineData("/bucket/x", "write-acp", "PUT /bucket/x?acl")]
    public async Task Each_permission_allows_only_its_requests(string path, string permission, string allowed)
    {
        await SetOwnershipAsync();
        await ExpectAsync("200", Owner, $"PUT {path}?acl|x-amz-grant-{permission}: id=\"stranger\"");
        await ExpectAsync("200", Owner, $"PUT {path}?acl", (await SendAsync(Owner, $"GET {path}?acl")).Text);
        string[] requests =
        [
            "GET /bucket", "PUT /bucket/y", "GET /bucket?acl", "GET /bucket/x", "GET /bucket/x?acl", "DELETE /bucket/x",
            "PUT /bucket?acl", "PUT /bucket/x?acl",
        ];
        await ExpectAsync(Denied, Eve, allowed);
        foreach (var request in requests)
        {
            await ExpectAsync(request == allowed ? "200" : Denied, Other, $"{request}|x-amz-acl: private");
        }
    }

    [Theory]
    [InlineData("ObjectWriter", "private", "stranger", Denied)]
    [InlineData("ObjectWriter", "bucket-owner-full-control", "stranger", "200")]
    [InlineData("BucketOwnerPreferred", "bucket-owner-read", "stranger", "200")]
    [InlineData("BucketOwnerPreferred", "bucket-owner-full-control", Owner, "200")]
    [InlineData("BucketOwnerEnforced", "private", Owner, "200")]
    public async Task Ownership_decides_who_owns_an_upload(string ownership, string acl, string owner, string read)
    {
        await SetOwnershipAsync(ownership);
        await SetPolicyAsync(Allow("PutObject GetObject", "bucket/*", "*"));
        await ExpectAsync("200", Other, $"PUT /bucket/x|x-amz-acl: {acl}");
        (await SendAsync(Owner, "GET /bucket")).Value("ID").ShouldBe(owner);
        (await SendAsync(Owner, "GET /bucket?versions")).Value("ID").ShouldBe(owner);
        await ExpectAsync(read, Owner, "GET /bucket/x");
        await ExpectAsync(owner == Owner ? "200" : Denied, Anonymous, "GET /bucket/x");
        await ExpectAsync("200", Root, "GET /bucket/x");
        await ExpectAsync("204", Owner, "DELETE /bucket/x");
    }

    [Fact]
    public async Task Each_version_copy_and_upload_has_its_own_acl()
    {
        await SetOwnershipAsync();
        await World.EnableVersioningAsync();
        var id = (await SendAsync(Owner, $"POST /bucket/x?uploads|{PublicRead}")).Value("UploadId");
        var part = await SendAsync(Owner, $"PUT /bucket/x?partNumber=1&uploadId={id}", "part");
        var completed = await SendAsync(
            Owner,
            $"POST /bucket/x?uploadId={id}",
            $"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{part["ETag"]}</ETag></Part>"
            + "</CompleteMultipartUpload>");
        await ExpectAsync("200", Anonymous, "GET /bucket/x");
        await ExpectAsync(Denied, Anonymous, "GET /bucket/x?versionId=null");
        await ExpectAsync("200", Owner, "PUT /bucket/y|x-amz-copy-source: bucket/x");
        await ExpectAsync(Denied, Anonymous, "GET /bucket/y");
        await ExpectAsync("200", Root, "PUT /bucket/x");
        await ExpectAsync("200", Owner, "GET /bucket/x");
        await ExpectAsync(Denied, Anonymous, "GET /bucket/x");
        await ExpectAsync("200", Anonymous, $"GET /bucket/x?versionId={completed["x-amz-version-id"]}");
    }

    [Fact]
    public async Task Appends_and_renames_keep_the_acl_and_need_the_right_to_set_it()
    {
        const string Append = "PUT /bucket/x|x-amz-write-offset-bytes: 7";
        const string Rename = "PUT /bucket/y?renameObject|x-amz-rename-source: x";
        await SetOwnershipAsync();
        Attach(Ann, Allow("GetObject PutObject DeleteObject", "bucket/*"));
        await ExpectAsync("200", Owner, $"PUT /bucket/x?acl|{PublicRead}");
        await ExpectAsync(Denied, Ann, Append, "!");
        await ExpectAsync(Denied, Ann, Rename);
        await ExpectAsync("400 InvalidRequest", Owner, $"{Append}|x-amz-acl: private", "!");
        await ExpectAsync("200", Owner, Append, "!");
        await ExpectAsync("200", Owner, Rename);
        (await SendAsync(Anonymous, "GET /bucket/y")).Text.ShouldBe("content!");
    }

    [Fact]
    public async Task A_public_bucket_lists_its_keys_but_opens_no_object()
    {
        await SetOwnershipAsync();
        await ExpectAsync(Denied, Anonymous, "GET /bucket/none");
        await ExpectAsync("200", Owner, "PUT /bucket?acl|x-amz-acl: public-read-write");
        await ExpectAsync("404 NoSuchKey", Anonymous, "GET /bucket/none");
        await ExpectAsync(Denied, Anonymous, "GET /bucket/x");
        await ExpectAsync("200", Anonymous, "PUT /bucket/y");
        (await SendAsync(Anonymous, "GET /bucket")).Values("ID").ShouldBe([Owner, Acl.AnonymousOwner]);
        await ExpectAsync("204", Anonymous, "DELETE /bucket/y");
    }

    [Fact]
    public async Task An_object_that_replaces_a_public_one_is_not_served_under_its_acl()
    {
        await SetOwnershipAsync();
        await ExpectAsync("200", Owner, $"PUT /bucket/x?acl|{PublicRead}");
        ((FaultyObjectStore)World.Store.Objects).AfterFindObject = Replace;
        (await SendAsync(Anonymous, "GET /bucket/x")).Text.ShouldBe("content");
        await ExpectAsync(Denied, Anonymous, "GET /bucket/x");
    }

    [Fact]
    public async Task Bad_acls_are_rejected()
    {
        const string Put = "PUT /bucket/x?acl";
        await SetOwnershipAsync();
        await ExpectAsync("400 MalformedACLError", Owner, Put, "<broken");
        await ExpectAsync("400 InvalidRequest", Owner, $"{Put}|{PublicRead}|x-amz-grant-read: id=stranger");
        await ExpectAsync("400 InvalidArgument", Owner, "PUT /bucket/x|x-amz-acl: Public-Read");
        await ExpectAsync("405 MethodNotAllowed", Owner, $"{Put}|x-amz-grant-read: emailAddress=a@b.example");
        var tooMany = string.Join(',', Enumerable.Repeat("id=stranger", 101));
        foreach (var grantee in new[] { "id=nobody", "id=", "uri=all", "stranger", tooMany })
        {
            await ExpectAsync("400 InvalidArgument", Owner, $"{Put}|x-amz-grant-read: {grantee}");
        }

        var given = "<AccessControlPolicy><Owner><ID>stranger</ID></Owner><AccessControlList/></AccessControlPolicy>";
        await ExpectAsync(Denied, Owner, Put, given);
    }

    [Fact]
    public void Stored_forms_are_stable_and_fail_closed()
    {
        byte[] stored = [1, 1, (byte)'w', 0x0F, 0, 0x11, 0];
        var acl = AclCodec.Read(stored, "heir");
        acl.Owner.ShouldBe("w");
        acl.Grants.ShouldBe(
            [new(AclGrantee.Account, "heir", AclPermission.FullControl), new(
                AclGrantee.AllUsers, "", AclPermission.Read)]);
        AclCodec.Write(acl, "heir")!.Value.ToArray().ShouldBe(stored);
        AclCodec.Read([.. stored, 1], "heir").Grants.ShouldBeEmpty();
        AclCodec.Read([2, .. stored[1..]], "heir").Grants.ShouldBeEmpty();
        BlockCodec.Read(new byte[] { 16 }).ShouldBe(PublicAccessBlock.All);
    }

    private void Replace() => World.Store.ReplaceAsync(new("bucket", "x"u8.ToArray()), "secret").Wait();
}
