using Ambry.Identity.Iam.Actions;
using Ambry.Identity.Query;
using Ambry.Integration.Tests.Sessions;

namespace Ambry.Integration.Tests.Iam;

/// <summary>Who may call which IAM action on which resource.</summary>
public sealed class IamPermissionTests : SessionWorld
{
    private const string Iam = $"arn:aws:iam::{Number}";
    private const string Admin = "arn:aws:iam::aws:policy/AdministratorAccess";
    private const string Limit = $"{Iam}:policy/p/limit";

    [Fact]
    public async Task Every_action_needs_its_own_name_on_its_own_resource()
    {
        string[] parameters = await CreateEntitiesAsync();
        Keys caller = await CreateUserAsync("caller", null);
        foreach (string action in Actions())
        {
            string exact = $"'Action':'iam:{action}','Resource':'{ResourceOf(action)}'";
            await SetAsync($"{Everything},{{'Effect':'Deny',{exact}}}");
            (await Gateway.CallAsync(caller, "iam", action, parameters)).Outcome.ShouldBe(Denied, action);
        }

        Task SetAsync(string rights) =>
            IamAsync("PutUserPolicy", "UserName=caller", "PolicyName=p", $"PolicyDocument={Policy(rights)}");
    }

    /// <summary>The row "Deny on an attribute of the stored version" for IAM and STS.</summary>
    [Fact]
    public async Task A_deny_on_a_tag_of_the_stored_entity_holds_for_every_action()
    {
        string[] parameters = await CreateEntitiesAsync();
        await IamAsync("UpdateAssumeRolePolicy", "RoleName=ci", $"PolicyDocument={Policy(Trusting(Number))}");
        Keys caller = await CreateUserAsync(
            "caller",
            $"{Everything},{{'Effect':'Deny','Action':'*','Resource':'*',"
            + "'Condition':{'StringEquals':{'aws:ResourceTag/team':'red'}}}");
        (await AssumeAsync(caller, "p/ci")).Succeeded();
        foreach (string kind in (string[])["User", "Role", "Policy"])
        {
            await IamAsync($"Tag{kind}", [.. parameters, "Tags.member.1.Key=team", "Tags.member.1.Value=red"]);
        }

        (await AssumeAsync(caller, "p/ci")).ShouldFail(Denied, "explicit deny");
        foreach (string action in Actions())
        {
            // Groups have no tags, and a creation has no stored entity.
            bool isTagged = ResourceOf(action) is not ("*" or $"{Iam}:group/p/staff")
                && action is not ("CreateUser" or "CreateRole" or "CreatePolicy");
            (await CallAsync(caller, action, parameters) == Denied).ShouldBe(isTagged, action);
        }
    }

    [Fact]
    public async Task A_simulation_ends_its_page_where_the_budget_for_matching_ends()
    {
        string patterns = string.Join("','", Enumerable.Repeat("*a?ba*", 100));
        string costly = "{'Effect':'Deny','Action':'*','Resource':'*',"
            + $"'Condition':{{'StringLike':{{'aws:Referer':['{patterns}']}}}}}}";
        string[] parameters =
        [
            $"PolicyInputList.member.1={Policy(Everything, costly)}",
            "ContextEntries.member.1.ContextKeyName=aws:Referer",
            $"ContextEntries.member.1.ContextKeyValues.member.1={new string('a', 4096)}",
            .. Enumerable.Range(1, 4).Select(number => $"ActionNames.member.{number}=other:Action{number}"),
        ];

        Reply first = await IamAsync("SimulateCustomPolicy", parameters);
        Reply second = await IamAsync("SimulateCustomPolicy", [.. parameters, $"Marker={first["Marker"]}"]);

        (first["IsTruncated"], second["IsTruncated"]).ShouldBe(("true", "false"));
        second["EvalActionName"].ShouldBe("other:Action3");
        (first.Text + second.Text).ShouldNotContain("implicitDeny");
    }

    [Fact]
    public async Task No_action_of_another_account_reads_or_changes_an_entity()
    {
        string[] parameters = await CreateEntitiesAsync();
        string before = (await IamAsync("GetAccountAuthorizationDetails"))["GetAccountAuthorizationDetailsResult"]!;

        foreach (string action in Actions())
        {
            Reply reply = await Gateway.CallAsync(Other, "iam", action, parameters);
            reply.Status.ShouldBeLessThan(500, action);
            (reply.Status == 200 ? reply.Text : "").ShouldNotContain(Number, customMessage: action);
        }

        (await IamAsync("GetAccountAuthorizationDetails"))["GetAccountAuthorizationDetailsResult"].ShouldBe(before);
        (await IamAsync("ListAccessKeys", "UserName=ann"))["Status"].ShouldBe("Active");
    }

    [Fact]
    public async Task A_delegated_administrator_cannot_leave_the_boundary()
    {
        await CreateEntitiesAsync();
        Keys lead = await CreateUserAsync(
            "lead",
            "{'Effect':'Allow','Action':['iam:CreateUser','iam:AttachUserPolicy','iam:PutUserPermissionsBoundary'],"
            + $"'Resource':'*','Condition':{{'StringEquals':{{'iam:PermissionsBoundary':'{Limit}'}}}}}},"
            + "{'Effect':'Deny','Action':'iam:*','Resource':'*',"
            + $"'Condition':{{'ArnEquals':{{'iam:PolicyARN':'{Admin}'}}}}}}");

        (await CallAsync(lead, "CreateUser", "UserName=new")).ShouldBe(Denied);
        (await CallAsync(lead, "CreateUser", "UserName=new", $"PermissionsBoundary={Admin}")).ShouldBe(Denied);
        (await CallAsync(lead, "CreateUser", "UserName=new", $"PermissionsBoundary={Limit}")).ShouldBe("200");
        (await CallAsync(lead, "AttachUserPolicy", "UserName=new", $"PolicyArn={Limit}")).ShouldBe("200");
        (await CallAsync(lead, "AttachUserPolicy", "UserName=lead", $"PolicyArn={Limit}")).ShouldBe(Denied);
        (await CallAsync(lead, "PutUserPermissionsBoundary", "UserName=new", $"PermissionsBoundary={Admin}"))
            .ShouldBe(Denied);
        foreach (string spelling in (string[])[Admin, Admin.ToLowerInvariant(), Admin.Replace("arn:aws", "arn:aws-cn")])
        {
            (await CallAsync(lead, "AttachUserPolicy", "UserName=new", $"PolicyArn={spelling}")).ShouldBe(Denied);
        }
    }

    [Fact]
    public async Task A_user_rotates_only_its_own_keys()
    {
        Keys bob = await CreateUserAsync("bob", null);
        Keys ann = await CreateUserAsync(
            "ann", $"{{'Effect':'Allow','Action':'iam:*AccessKey*','Resource':'{Iam}:user/${{aws:username}}'}}");

        Keys next = (await Gateway.CallAsync(ann, "iam", "CreateAccessKey")).Keys;

        (await CallAsync(next, "DeleteAccessKey", $"AccessKeyId={ann.AccessKey}")).ShouldBe("200");
        (await CallAsync(ann, "ListAccessKeys")).ShouldBe("403 InvalidClientTokenId");
        (await CallAsync(next, "CreateAccessKey", "UserName=bob")).ShouldBe(Denied);
        (await CallAsync(next, "CreateAccessKey", "UserName=nobody")).ShouldBe(Denied);
        (await CallAsync(next, "DeleteAccessKey", $"AccessKeyId={bob.AccessKey}")).ShouldBe("404 NoSuchEntity");
        (await CallAsync(next, "DeleteAccessKey", $"AccessKeyId={Root.AccessKey}")).ShouldBe("404 NoSuchEntity");
    }

    [Fact]
    public async Task Moving_needs_both_ARNs_and_tagging_at_creation_its_own_permission()
    {
        await CreateEntitiesAsync();
        Keys lead = await CreateUserAsync(
            "lead",
            $"{{'Effect':'Allow','Action':['iam:CreateUser','iam:UpdateUser'],'Resource':'{Iam}:user/p/*'}},"
            + "{'Effect':'Allow','Action':'iam:GetUser','Resource':'*',"
            + "'Condition':{'StringEquals':{'aws:ResourceTag/team':'red'}}}");
        string[] tag = ["Tags.member.1.Key=team", "Tags.member.1.Value=red"];

        (await CallAsync(lead, "UpdateUser", "UserName=ann", "NewPath=/admins/")).ShouldBe(Denied);
        (await CallAsync(lead, "UpdateUser", "UserName=lead", "NewPath=/p/")).ShouldBe(Denied);
        (await CallAsync(lead, "CreateUser", ["UserName=new", "Path=/p/", .. tag])).ShouldBe(Denied);
        (await CallAsync(lead, "GetUser", "UserName=ann")).ShouldBe(Denied);
        await IamAsync("TagUser", ["UserName=ann", .. tag]);
        (await CallAsync(lead, "GetUser", "UserName=ann")).ShouldBe("200");
    }

    private static IEnumerable<string> Actions()
    {
        var actions = new QueryActions();
        IamActions.Register(actions, new IamGateway(new Host.MemorySettings()).Services);
        return actions.All.Select(action => action.Name);
    }

    /// <summary>The resource types of AWS's service authorization reference.</summary>
    private static string ResourceOf(string action) => action switch
    {
        "GetAccountSummary" or "GetAccountAuthorizationDetails" or "ListAccountAliases" or "ListVirtualMFADevices"
            or "SimulateCustomPolicy" or "ListUsers" or "ListGroups" or "ListRoles" or "ListPolicies" => "*",
        "SimulatePrincipalPolicy" or "ListGroupsForUser" => $"{Iam}:user/p/ann",
        _ when action.Contains("Group") => $"{Iam}:group/p/staff",
        _ when action.Contains("Role") => $"{Iam}:role/p/ci",
        _ when action.Contains("Policy") && !action.Contains("User") => Limit,
        _ => $"{Iam}:user/p/ann",
    };

    private async Task<string> CallAsync(Keys caller, string action, params string[] parameters) =>
        (await Gateway.CallAsync(caller, "iam", action, parameters)).Outcome;

    /// <summary>Returns parameters that are valid for every action.</summary>
    private async Task<string[]> CreateEntitiesAsync()
    {
        string[] names =
        [
            "UserName=ann", "GroupName=staff", "RoleName=ci", "PolicyName=limit", "Path=/p/", "Description=d",
            $"PolicyDocument={Policy(Reading)}", $"AssumeRolePolicyDocument={Policy(Trusting(OtherNumber))}",
        ];
        foreach (string kind in (string[])["User", "Group", "Role", "Policy"])
        {
            await IamAsync($"Create{kind}", names);
        }

        return
        [
            .. names, $"PolicyArn={Limit}", $"PermissionsBoundary={Limit}", $"PolicySourceArn={Iam}:user/p/ann",
            $"AccessKeyId={(await IamAsync("CreateAccessKey", names)).Keys.AccessKey}",
            "Status=Inactive", "VersionId=v1",
        ];
    }
}
