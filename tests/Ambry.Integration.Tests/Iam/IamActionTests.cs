using System.Xml.Linq;
using Ambry.Integration.Tests.Sessions;

namespace Ambry.Integration.Tests.Iam;

/// <summary>AWS's results, errors and limits, over HTTP.</summary>
public sealed class IamActionTests : SessionWorld
{
    private const string Read = $"PolicyArn=arn:aws:iam::{Number}:policy/read";
    private const string Missing = "404 NoSuchEntity";
    private const string Conflict = "409 DeleteConflict";
    private const string Limit = "409 LimitExceeded";

    private static readonly string Document = $"PolicyDocument={Policy(Reading)}";

    [Fact]
    public async Task A_key_has_the_present_rights_of_its_user_and_its_groups_within_the_boundary()
    {
        Keys ann = await CreateUserAsync("ann", null);
        await IamAsync("CreatePolicy", "PolicyName=read", Document);
        await IamAsync("CreateGroup", "GroupName=staff");
        await IamAsync("AttachGroupPolicy", "GroupName=staff", Read);
        (await ReadAsync(ann)).ShouldBe(Denied);

        await IamAsync("AddUserToGroup", "GroupName=staff", "UserName=ann");
        (await ReadAsync(ann), await WriteAsync(ann)).ShouldBe(("200", Denied));
        await IamAsync("CreatePolicyVersion", Read, $"PolicyDocument={Policy(Everything)}");
        (await WriteAsync(ann)).ShouldBe(Denied);
        await IamAsync("SetDefaultPolicyVersion", Read, "VersionId=v2");
        await IamAsync("UpdateUser", "UserName=ann", "NewUserName=anna");
        (await WriteAsync(ann)).ShouldBe("200");
        string boundary = "PermissionsBoundary=arn:aws:iam::aws:policy/ReadOnlyAccess";
        await IamAsync("PutUserPermissionsBoundary", "UserName=anna", boundary);
        (await ReadAsync(ann), await WriteAsync(ann)).ShouldBe(("200", Denied));
    }

    [Fact]
    public async Task Another_gateway_answers_IAM_at_once_and_signs_after_it_has_followed()
    {
        TestGateway second = await StartGatewayAsync();
        Keys ann = await CreateUserAsync("ann", Reading);

        (await second.CallAsync(Root, "iam", "ListAccessKeys", "UserName=ann"))["AccessKeyId"].ShouldBe(ann.AccessKey);
        await second.FollowAsync();
        (await second.S3Async(ann, "GET /bucket/x")).ShouldBe("200");
        await IamAsync("UpdateAccessKey", "UserName=ann", $"AccessKeyId={ann.AccessKey}", "Status=Inactive");
        await second.FollowAsync();
        (await second.S3Async(ann, "GET /bucket/x")).ShouldBe("403 InvalidAccessKeyId");
    }

    [Fact]
    public async Task A_bucket_policy_grants_to_a_user_and_not_to_its_namesake()
    {
        Keys ann = await CreateUserAsync("ann", null);
        string policy = Policy(
            $"{{'Effect':'Allow','Principal':{{'AWS':['arn:aws:iam::{Number}:user/ann','{OtherNumber}']}},"
            + "'Action':'s3:GetObject','Resource':'arn:aws:s3:::bucket/*'}");
        var put = Gateway.Signer(Root).SignHeader("PUT", "/bucket", [("policy", "")], null, TestGateway.HashOf(policy));
        (await Gateway.SendAsync(put, policy, "application/json")).Outcome.ShouldBe("204");
        (await ReadAsync(ann), await ReadAsync(Other)).ShouldBe(("200", "200"));

        await IamAsync("DeleteAccessKey", "UserName=ann", $"AccessKeyId={ann.AccessKey}");
        await IamAsync("DeleteUser", "UserName=ann");

        (await ReadAsync(await CreateUserAsync("ann", null))).ShouldBe(Denied);
    }

    [Fact]
    public async Task Entities_in_use_are_not_deleted_and_repeated_attachments_count_once()
    {
        await CreateUserAsync("keyed", null);
        await IamAsync("CreatePolicy", "PolicyName=read", Document);
        await IamAsync("CreateGroup", "GroupName=staff");
        await IamAsync("CreateUser", "UserName=ann", Read.Replace("PolicyArn", "PermissionsBoundary"));
        await ShouldFailAsync(Conflict, "DeletePolicy", Read);
        await ShouldFailAsync(Conflict, "DeleteUser", "UserName=keyed");
        for (int i = 0; i < 2; i++)
        {
            await IamAsync("AttachGroupPolicy", "GroupName=staff", Read);
            await IamAsync("AddUserToGroup", "GroupName=staff", "UserName=ann");
        }

        Reply policy = await IamAsync("GetPolicy", Read);
        (policy["AttachmentCount"], policy["PermissionsBoundaryUsageCount"]).ShouldBe(("1", "1"));
        await ShouldFailAsync(Conflict, "DeleteUser", "UserName=ann");
        await IamAsync("DetachGroupPolicy", "GroupName=staff", Read);
        await ShouldFailAsync(Missing, "DetachGroupPolicy", "GroupName=staff", Read);
        await ShouldFailAsync(Conflict, "DeleteGroup", "GroupName=staff");
        await IamAsync("RemoveUserFromGroup", "GroupName=staff", "UserName=ann");
        await IamAsync("DeleteUser", "UserName=ann");
        await IamAsync("DeletePolicy", Read);
    }

    [Fact]
    public async Task Limits_and_bad_input_get_AWSs_errors()
    {
        await CreateUserAsync("ann", null);
        await IamAsync("CreateAccessKey", "UserName=ann");
        await IamAsync("CreatePolicy", "PolicyName=read", Document);
        for (int i = 0; i < 4; i++)
        {
            await IamAsync("CreatePolicyVersion", Read, Document);
        }

        string large = $"PolicyDocument={Policy(Reading.Replace("'*'", $"'arn:aws:s3:::{new string('x', 2048)}'"))}";
        string stranger = $"AssumeRolePolicyDocument={Policy(Trusting($"arn:aws:iam::{Number}:user/nobody"))}";
        await ShouldFailAsync(Limit, "CreateAccessKey", "UserName=ann");
        await ShouldFailAsync(Limit, "CreatePolicyVersion", Read, Document);
        await ShouldFailAsync(Limit, "PutUserPolicy", "UserName=ann", "PolicyName=p", large);
        await ShouldFailAsync(Conflict, "DeletePolicyVersion", Read, "VersionId=v1");
        await ShouldFailAsync(Conflict, "DeletePolicy", Read);
        await ShouldFailAsync(Missing, "GetPolicyVersion", Read, "VersionId=v9");
        await ShouldFailAsync(Missing, "GetUserPolicy", "UserName=ann", "PolicyName=none");
        await ShouldFailAsync(Denied, "DeletePolicy", "PolicyArn=arn:aws:iam::aws:policy/AWSDenyAll");
        await ShouldFailAsync(Denied, "CreatePolicyVersion", "PolicyArn=arn:aws:iam::aws:policy/AWSDenyAll", Document);
        await ShouldFailAsync("409 EntityAlreadyExists", "CreateUser", "UserName=ANN", "Path=/other/");
        await ShouldFailAsync("400 MalformedPolicyDocument", "CreatePolicy", "PolicyName=p", "PolicyDocument={");
        await ShouldFailAsync("400 MalformedPolicyDocument", "CreateRole", "RoleName=r", stranger);
        await ShouldFailAsync("400 ValidationError", "GetPolicy", "PolicyArn=not an ARN, but long enough");
        await ShouldFailAsync("400 ValidationError", "CreateUser", "UserName=a/b");
        await ShouldFailAsync("400 ValidationError", "CreateUser", "UserName=bob", "Path=/a\n/");
        await ShouldFailAsync("400 ValidationError", "ListUsers", "Marker=!");
        await IamAsync("DeletePolicyVersion", Read, "VersionId=v5");
        (await IamAsync("CreatePolicyVersion", Read, Document))["VersionId"].ShouldBe("v6");
    }

    [Fact]
    public async Task A_marker_outlives_the_entity_that_it_points_to()
    {
        foreach (string name in "d B a c".Split(' '))
        {
            await IamAsync("CreateUser", $"UserName={name}");
        }

        Reply first = await IamAsync("ListUsers", "MaxItems=2");
        await IamAsync("DeleteUser", "UserName=c");
        await IamAsync("DeleteUser", "UserName=a");
        Reply second = await IamAsync("ListUsers", "MaxItems=2", $"Marker={first["Marker"]}");

        Values(first, "UserName").Concat(Values(second, "UserName")).ShouldBe(["a", "B", "d"]);
        (first["IsTruncated"], second["IsTruncated"], second["Marker"]).ShouldBe(("true", "false", null));
    }

    [Fact]
    public async Task An_account_manages_its_own_keys_except_those_of_the_configuration()
    {
        await CreateUserAsync("ann", null, Other);
        Keys next = (await Gateway.CallAsync(Other, "iam", "CreateAccessKey")).Keys;

        (await Gateway.CallAsync(next, "iam", "CreateAccessKey")).ShouldFail(Limit);
        (await Gateway.CallAsync(next, "iam", "DeleteAccessKey", $"AccessKeyId={Other.AccessKey}")).Succeeded();
        Values(await Gateway.CallAsync(next, "iam", "ListAccessKeys"), "AccessKeyId").ShouldBe([next.AccessKey]);
        (await Gateway.CallAsync(next, "iam", "GetUser"))["Arn"].ShouldBe($"arn:aws:iam::{OtherNumber}:root");
        await ShouldFailAsync("400 UnmodifiableEntity", "DeleteAccessKey", $"AccessKeyId={Root.AccessKey}");
        await ShouldFailAsync(Missing, "DeleteAccessKey", $"AccessKeyId={next.AccessKey}");
    }

    [Fact]
    public async Task A_change_is_logged_with_its_caller_and_targets_and_without_its_secret()
    {
        Keys ann = await CreateUserAsync("ann", null);

        string expected = $"arn:aws:iam::{Number}:root with key {Root.AccessKey}: iam:CreateAccessKey "
            + $"arn:aws:iam::{Number}:user/ann {ann.AccessKey}";
        Logger.Lines.ShouldContain(line => line.ToString().Contains(expected));
        Logger.Lines.ShouldNotContain(line => line.ToString().Contains(ann.Secret));
    }

    private static IEnumerable<string> Values(Reply reply, string name) => XDocument.Parse(reply.Succeeded().Text)
        .Descendants().Where(element => element.Name.LocalName == name).Select(element => element.Value);

    private async Task ShouldFailAsync(string outcome, string action, params string[] parameters) =>
        (await Gateway.CallAsync(Root, "iam", action, parameters)).ShouldFail(outcome);
}
