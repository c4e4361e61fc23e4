using System.Text;
using System.Xml.Linq;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>What clients read and write of lists that are off.</summary>
public sealed class AccessControlListTests : GatewayTest
{
    [Theory]
    [InlineData("/bucket")]
    [InlineData("/bucket/key")]
    public async Task A_list_grants_all_to_the_owner_and_can_be_written_back(string path)
    {
        await World.PutAsync("/bucket/key", "content");
        var list = await World.QueryAsync(path, ("acl", ""));
        list.Status.ShouldBe(200);
        list.Values("ID").ShouldBe([World.Options.OwnerId, World.Options.OwnerId]);
        list.Values("Permission").ShouldBe(["FULL_CONTROL"]);
        list.Xml.Descendants().Single(item => item.Name.LocalName == "Grantee")
            .Attribute(XName.Get("type", "http://www.w3.org/2001/XMLSchema-instance"))!.Value.ShouldBe("CanonicalUser");

        (await WriteAsync(path, list.Text)).Status.ShouldBe(200);
    }

    [Theory]
    [InlineData("private", 200, null)]
    [InlineData("bucket-owner-full-control", 200, null)]
    [InlineData("public-read", 400, "AccessControlListNotSupported")]
    [InlineData("nonsense", 400, "InvalidArgument")]
    [InlineData("", 400, "MissingSecurityHeader")]
    public async Task A_canned_list_passes_when_it_changes_nothing(string canned, int status, string? code)
    {
        await World.PutAsync("/bucket/key", "content");
        foreach (var path in (string[])["/bucket", "/bucket/key"])
        {
            var answer = await World.SendAsync("PUT", path, [("acl", "")], [("x-amz-acl", canned)]);
            answer.Status.ShouldBe(status);
            answer.Code.ShouldBe(code);
        }
    }

    [Theory]
    [InlineData("<ID>stranger</ID>", "FULL_CONTROL", "AccessControlListNotSupported")]
    [InlineData("<URI>http://acs.amazonaws.com/groups/global/AllUsers</URI>", "READ", "AccessControlListNotSupported")]
    [InlineData("<ID>stranger</ID>", "ALL", "MalformedACLError")]
    public async Task A_grant_to_anybody_else_is_refused(string grantee, string permission, string code)
    {
        var answer = await WriteAsync(
            "/bucket",
            $"<AccessControlPolicy><Owner><ID>{World.Options.OwnerId}</ID></Owner><AccessControlList><Grant>"
            + $"<Grantee>{grantee}</Grantee><Permission>{permission}</Permission>"
            + "</Grant></AccessControlList></AccessControlPolicy>");
        answer.Status.ShouldBe(400);
        answer.Code.ShouldBe(code);
    }

    [Theory]
    [InlineData("")]
    [InlineData("<Owner><DisplayName>root</DisplayName></Owner>")]
    public async Task A_document_must_name_the_owner(string owner)
    {
        await World.SendAsync("PUT", "/shared", headers: [("x-amz-object-ownership", "ObjectWriter")]);
        await World.PutAsync("/shared/key", "content");
        var document = $"<AccessControlPolicy>{owner}<AccessControlList><Grant><Grantee><ID>{World.Options.OwnerId}"
            + "</ID></Grantee><Permission>FULL_CONTROL</Permission></Grant></AccessControlList></AccessControlPolicy>";
        foreach (var path in (string[])["/bucket", "/shared", "/shared/key"])
        {
            (await WriteAsync(path, document)).Code.ShouldBe("MalformedACLError", path);
        }
    }

    [Fact]
    public async Task A_canned_list_and_a_document_are_too_much()
    {
        var body = "<AccessControlPolicy/>"u8.ToArray();
        var answer = await World.SendAsync("PUT", "/bucket", [("acl", "")], [("x-amz-acl", "private")], body);
        answer.Code.ShouldBe("UnexpectedContent");
    }

    private Task<Answer> WriteAsync(string path, string document) =>
        World.SendAsync("PUT", path, [("acl", "")], body: Encoding.UTF8.GetBytes(document));
}
