using Ambry.Access;
using Ambry.Gateway.Authorization;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Authorization;

public sealed class PublicAccessBlockTests : AccessTest
{
    private const string OfBucket = "/bucket?publicAccessBlock";
    private const string OfAccount = $"/v20180820/configuration/publicAccessBlock|x-amz-account-id: {OwnerNumber}";

    [Theory]
    [InlineData(OfBucket, "Error")]
    [InlineData(OfAccount, "ErrorResponse")]
    public async Task A_block_is_stored_shown_and_removed(string block, string errorRoot)
    {
        await ExpectAsync("400 MalformedXML", Owner, $"PUT {block}", Block("BlockPublicACLs"));
        await ExpectAsync("200", Owner, $"PUT {block}", Block("IgnorePublicAcls"));
        (await SendAsync(Owner, $"GET {block}")).Xml.Elements().Select(item => item.Value)
            .ShouldBe(["false", "true", "false", "false"]);
        await ExpectAsync("204", Owner, $"DELETE {block}");
        var absent = await ExpectAsync("404 NoSuchPublicAccessBlockConfiguration", Owner, $"GET {block}");
        absent.Xml.Name.LocalName.ShouldBe(errorRoot);
    }

    [Theory]
    [InlineData(OfBucket)]
    [InlineData(OfAccount)]
    public async Task One_switch_rejects_public_policies_and_another_disables_them(string block)
    {
        string[] open = [Allow("GetObject", "bucket/*", "*"), Allow("PutObject", "bucket/*", OtherNumber)];
        await SetPolicyAsync(open);
        await ExpectAsync("200", Owner, $"PUT {block}", Block("BlockPublicPolicy"));
        (await ExpectAsync(Denied, Owner, "PUT /bucket?policy", Document(open))).Text
            .ShouldContain("BlockPublicPolicy");
        await ExpectAsync("200", Anonymous, "GET /bucket/x");

        await ExpectAsync("200", Owner, $"PUT {block}", Block("RestrictPublicBuckets"));
        await ExpectAsync(Denied, Anonymous, "GET /bucket/x");
        await ExpectAsync(Denied, Other, "PUT /bucket/y");
        await ExpectAsync("200", Ann, "GET /bucket/x");
        await SetPolicyAsync(open[1]);
        await ExpectAsync("200", Other, "PUT /bucket/y");
    }

    [Theory]
    [InlineData(OfBucket)]
    [InlineData(OfAccount)]
    public async Task One_switch_rejects_public_acls_and_another_disables_them(string block)
    {
        await SetOwnershipAsync();
        await ExpectAsync("200", Owner, $"PUT /bucket/x?acl|{PublicRead}");
        await ExpectAsync("200", Owner, $"PUT {block}", Block("BlockPublicAcls"));
        string[] writes =
        [
            "PUT /bucket?acl", "PUT /bucket/y", "PUT /bucket/y?acl", "POST /bucket/y?uploads",
            "PUT /bucket/y|x-amz-copy-source: bucket/x",
        ];
        foreach (var write in writes)
        {
            await ExpectAsync(Denied, Owner, $"{write}|x-amz-acl: authenticated-read");
            await ExpectAsync("200", Owner, $"{write}|x-amz-acl: private");
        }

        Show(await PostAsync(Owner, "y", ("acl", "public-read"))).ShouldBe(Denied);
        await ExpectAsync(
            block == OfAccount ? Denied : "200", Owner, $"PUT /new|x-amz-object-ownership: ObjectWriter|{PublicRead}");
        await ExpectAsync("200", Anonymous, "GET /bucket/x");
        await ExpectAsync("200", Owner, $"PUT {block}", Block("IgnorePublicAcls"));
        await ExpectAsync(Denied, Anonymous, "GET /bucket/x");
        await ExpectAsync("204", Owner, $"DELETE {block}");
        await ExpectAsync("200", Anonymous, "GET /bucket/x");
    }

    [Fact]
    public async Task Another_gateway_follows_within_a_second_and_refuses_after_five_without_contact()
    {
        var other = new AccountBlocks(World.Store.Objects, World.Time);
        (await other.FindAsync(Owner, default)).ShouldBe(PublicAccessBlock.None);

        await ExpectAsync("200", Owner, $"PUT {OfAccount}", Block("IgnorePublicAcls"));
        World.Time.Advance(TimeSpan.FromSeconds(1));
        (await other.FindAsync(Owner, default)).ShouldBe(PublicAccessBlock.IgnorePublicAcls);

        ((FaultyObjectStore)World.Store.Objects).AreSettingsUnavailable = true;
        World.Time.Advance(TimeSpan.FromSeconds(4));
        (await other.FindAsync(Owner, default)).ShouldBe(PublicAccessBlock.IgnorePublicAcls);
        World.Time.Advance(TimeSpan.FromSeconds(1));
        await Should.ThrowAsync<IOException>(() => other.FindAsync(Owner, default).AsTask());
    }
}
