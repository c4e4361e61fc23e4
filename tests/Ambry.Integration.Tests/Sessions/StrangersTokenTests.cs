using Ambry.Admin.Status;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;

namespace Ambry.Integration.Tests.Sessions;

/// <summary>Tokens that a stranger can get, from a public provider or from one of their own.</summary>
public sealed class StrangersTokenTests : WebIdentityWorld
{
    private const string GitHub = "token.actions.githubusercontent.com";

    [Fact]
    public async Task A_trust_policy_must_not_admit_every_customer_of_a_public_provider()
    {
        (string When, bool IsOpen)[] cases =
        [
            ("", true),
            ($"'StringEquals':{{'{GitHub}:aud':'sts.amazonaws.com'}}", true),
            ($"'StringLike':{{'{GitHub}:sub':'*'}}", true),
            ($"'StringLike':{{'{GitHub}:sub':'repo:*:ref:refs/heads/main'}}", true),
            ($"'StringNotEquals':{{'{GitHub}:actor':'bot'}}", true),
            ($"'StringLike':{{'{GitHub}:sub':'repo:acme/*'}}", false),
            ($"'ForAllValues:StringEquals':{{'{GitHub}:repository_owner':'acme'}}", false),
            ("'IpAddress':{'aws:SourceIp':'10.0.0.0/8'}", false),
        ];
        foreach ((int index, (string when, bool isOpen)) in cases.Index())
        {
            string trust = Policy(TrustingWeb(when).Replace(Provider, GitHub));
            Reply[] replies =
            [
                await CallAsync(Root, "CreateRole", $"RoleName=r{index}", $"AssumeRolePolicyDocument={trust}"),
                await CallAsync(Root, "UpdateAssumeRolePolicy", "RoleName=web", $"PolicyDocument={trust}"),
            ];

            replies.ShouldAllBe(reply => reply.Outcome == (isOpen ? "400 MalformedPolicyDocument" : "200"), when);
        }
    }

    [Fact]
    public async Task The_status_names_a_stored_role_that_admits_them()
    {
        await AddProviderAsync($"https://{GitHub}");
        IamDirectory iam = Gateway.Iam.Keys.Iam;
        IdentityRules.Check(iam).ShouldBeEmpty();
        var open = new PolicyDocument(Policy(TrustingWeb("").Replace(Provider, GitHub)));

        await Gateway.Iam.Store.ChangeAsync(
            iam.Root.Id, edit => edit.Put(edit.Account.Find<IamRole>("web")! with { Trust = open }), default);

        IdentityRules.Check(iam).ShouldHaveSingleItem().Problem.ShouldContain(RoleArn("web"));
    }

    [Fact]
    public async Task The_claims_of_another_account_count_only_where_the_bucket_names_that_account()
    {
        string trust = Policy(TrustingWeb("").Replace(Number, OtherNumber));
        await CallAsync(Other, "CreateOpenIDConnectProvider", $"Url={Issuer.Url}", "ClientIDList.member.1=app");
        await CallAsync(Other, "CreateRole", "RoleName=own", $"AssumeRolePolicyDocument={trust}");
        await CallAsync(Other, "PutRolePolicy", "RoleName=own", "PolicyName=p", $"PolicyDocument={Policy(Everything)}");
        string token = Issuer.Sign(Claims());
        Keys ann = (await ExchangeAsync(token)).Keys;
        Keys stranger = (await StsAsync(
            caller: null,
            "AssumeRoleWithWebIdentity",
            [$"RoleArn=arn:aws:iam::{OtherNumber}:role/own", "RoleSessionName=web", $"WebIdentityToken={token}"])).Keys;

        await AllowHomeAsync("*");
        (await WriteAsync(ann, "ann/y"), await WriteAsync(stranger, "ann/y")).ShouldBe(("200", Denied));

        await AllowHomeAsync(OtherNumber);
        (await WriteAsync(stranger, "ann/y")).ShouldBe("200");
    }

    private Task<Reply> CallAsync(Keys account, string action, params string[] parameters) =>
        Gateway.CallAsync(account, "iam", action, parameters);

    private async Task AllowHomeAsync(string principal)
    {
        string policy = Policy($"{{'Effect':'Allow','Principal':{{'AWS':'{principal}'}},'Action':'s3:PutObject',"
            + "'Resource':'arn:aws:s3:::bucket/${jwt:sub}/*'}");
        Reply reply = await Gateway.S3Async(Root, "PUT /bucket?policy", policy);
        reply.Outcome.ShouldBe("204", reply.Text);
    }
}
