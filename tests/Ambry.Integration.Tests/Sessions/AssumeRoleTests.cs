using System.Security.Cryptography;
using Ambry.Identity.Sts;

namespace Ambry.Integration.Tests.Sessions;

public sealed class AssumeRoleTests : SessionWorld
{
    private const string AnnArn = $"arn:aws:iam::{Number}:user/ann";
    private const string Assuming = "{'Effect':'Allow','Action':'sts:*','Resource':'*'}";

    private static readonly string[] Blue = ["Tags.member.1.Key=team", "Tags.member.1.Value=blue"];

    [Fact]
    public async Task A_session_has_the_present_rights_of_its_role_and_none_of_the_caller()
    {
        await CreateRoleAsync("r", Trusting(Number), Reading);

        Reply reply = await AssumeAsync(Root, "r");

        reply["Arn"].ShouldBe($"arn:aws:sts::{Number}:assumed-role/r/work");
        reply["Expiration"].ShouldBe("2026-11-23T13:00:00Z");
        (await StsAsync(reply.Keys, "GetCallerIdentity"))["UserId"].ShouldBe(reply["AssumedRoleId"]);
        (await ReadAsync(reply.Keys), await WriteAsync(reply.Keys)).ShouldBe(("200", Denied));
        await SetRightsAsync("r", Reading.Replace("Get", "Put"));
        (await ReadAsync(reply.Keys), await WriteAsync(reply.Keys)).ShouldBe((Denied, "200"));
        Logger.Lines.ShouldContain(line => line.ToString().Contains($"issued session {reply.Keys.AccessKey}"));
        Logger.Lines.ShouldNotContain(line => line.ToString().Contains(reply.Keys.Secret));
    }

    [Fact]
    public async Task The_trust_policy_decides_and_an_account_must_pass_its_trust_on()
    {
        Keys ann = await CreateUserAsync("ann", null);
        Keys bob = await CreateUserAsync("bob", Assuming);
        await CreateRoleAsync("of-ann", Trusting(AnnArn));
        await CreateRoleAsync("of-all", Trusting(Number));

        (await AssumeAsync(ann, "of-ann")).Succeeded();
        (await AssumeAsync(bob, "of-all")).Succeeded();
        (await AssumeAsync(ann, "of-all")).ShouldFail(Denied, "no identity-based policy allows");
        (await AssumeAsync(bob, "of-ann")).ShouldFail(Denied, "no role trust policy allows");
        (await AssumeAsync(Root, "of-ann")).ShouldFail(Denied);
    }

    [Fact]
    public async Task Trust_in_a_session_does_not_pass_to_a_new_role_with_the_same_name()
    {
        await CreateRoleAsync("deploy", Trusting(Number));
        await CreateRoleAsync("inner", Trusting($"arn:aws:sts::{Number}:assumed-role/deploy/work"));
        (await AssumeAsync((await AssumeAsync(Root, "deploy")).Keys, "inner")).Succeeded();

        await IamAsync("DeleteRole", "RoleName=deploy");
        await CreateRoleAsync("deploy", Trusting(Number));

        (await AssumeAsync((await AssumeAsync(Root, "deploy")).Keys, "inner")).ShouldFail(Denied);
    }

    [Fact]
    public async Task Another_account_needs_both_policies_and_the_external_id_and_learns_no_cause()
    {
        Keys eve = await CreateUserAsync("eve", Assuming, Other);
        Keys mal = await CreateUserAsync("mal", null, Other);
        await CreateRoleAsync("r", Trusting(OtherNumber, "'StringEquals':{'sts:ExternalId':'s3cret'}"), Reading);

        (await ReadAsync((await AssumeAsync(eve, "r", "ExternalId=s3cret")).Keys)).ShouldBe("200");
        (await AssumeAsync(mal, "r", "ExternalId=s3cret")).ShouldFail(Denied);
        (await AssumeAsync(eve, "r", "ExternalId=guess"))["Message"]!.ShouldEndWith($"on resource: {RoleArn("r")}");
        (await AssumeAsync(eve, "R"))["Message"]!.ShouldEndWith($"on resource: {RoleArn("R")}");
        (await AssumeAsync(eve, "none"))["Message"]!.ShouldEndWith($"on resource: {RoleArn("none")}");
    }

    [Fact]
    public async Task Session_policies_only_narrow_and_a_deleted_one_denies_everything()
    {
        await CreateRoleAsync("all", Trusting(Number), Everything);
        await CreateRoleAsync("reader", Trusting(Number), Reading);
        string arn = (await IamAsync("CreatePolicy", "PolicyName=read", $"PolicyDocument={Policy(Reading)}"))["Arn"]!;
        string home = Policy("{'Effect':'Allow','Action':'s3:PutObject','Resource':'arn:aws:s3:::bucket/home/*'}");

        Keys wide = (await AssumeAsync(Root, "reader", $"Policy={Policy(Everything)}")).Keys;
        Keys both = (await AssumeAsync(Root, "all", $"Policy={home}", $"PolicyArns.member.1.arn={arn}")).Keys;

        (await WriteAsync(wide)).ShouldBe(Denied);
        (await ReadAsync(both), await WriteAsync(both, "home/y")).ShouldBe(("200", "200"));
        (await WriteAsync(both)).ShouldBe(Denied);
        (await Gateway.CallAsync(both, "iam", "ListRoles")).ShouldFail(Denied, "no session policy allows");
        await IamAsync("DeletePolicy", $"PolicyArn={arn}");
        (await WriteAsync(both, "home/y")).ShouldBe(Denied);
        (await AssumeAsync(Root, "all", $"PolicyArns.member.1.arn={arn}")).ShouldFail("400 MalformedPolicyDocument");
    }

    [Fact]
    public async Task The_role_and_chaining_limit_the_duration_and_a_chain_ends()
    {
        await CreateRoleAsync("r", Trusting(Number), Everything);
        Keys session = (await AssumeAsync(Root, "r", "DurationSeconds=7200")).Keys;

        (await AssumeAsync(Root, "r", "DurationSeconds=7201")).ShouldFail("400 ValidationError", "MaxSessionDuration");
        (await AssumeAsync(Root, "r", "DurationSeconds=899")).ShouldFail("400 ValidationError", "900");
        (await AssumeAsync(session, "r", "DurationSeconds=3601")).ShouldFail("400 ValidationError", "role chaining");
        for (int length = 1; length < SessionIssuer.ChainLengthMax; length++)
        {
            session = (await AssumeAsync(session, "r")).Keys;
        }

        (await AssumeAsync(session, "r")).ShouldFail("400 ValidationError", "A chain has at most");
    }

    [Fact]
    public async Task Tags_need_their_own_permission_and_only_transitive_ones_pass_along_a_chain()
    {
        string home = "{'Effect':'Allow','Action':'s3:*','Resource':'arn:aws:s3:::bucket/${aws:PrincipalTag/team}/*'}";
        await CreateRoleAsync("plain", Trusting(Number, actions: "'sts:AssumeRole'"));
        await CreateRoleAsync("r", Trusting(Number), home, Assuming);
        await IamAsync("TagRole", "RoleName=r", "Tags.member.1.Key=Team", "Tags.member.1.Value=red");
        Keys once = (await AssumeAsync(Root, "r", Blue)).Keys;
        Keys always = (await AssumeAsync(Root, "r", [.. Blue, "TransitiveTagKeys.member.1=TEAM"])).Keys;

        (await AssumeAsync(Root, "plain", Blue)).ShouldFail(Denied, "sts:TagSession");
        (await WriteAsync(once, "blue/y"), await WriteAsync(once, "red/y")).ShouldBe(("200", Denied));
        (await WriteAsync((await AssumeAsync(once, "r")).Keys, "blue/y")).ShouldBe(Denied);
        (await WriteAsync((await AssumeAsync(always, "r")).Keys, "blue/y")).ShouldBe("200");
        (await AssumeAsync(always, "r", Blue)).ShouldFail("400 InvalidParameterValue", "transitive");
    }

    [Fact]
    public async Task A_source_identity_cannot_change_along_a_chain()
    {
        await CreateRoleAsync("r", Trusting(Number), Assuming);
        Keys first = (await AssumeAsync(Root, "r", "SourceIdentity=ann")).Keys;

        (await AssumeAsync(first, "r"))["SourceIdentity"].ShouldBe("ann");
        (await AssumeAsync(first, "r", "SourceIdentity=bob")).ShouldFail("400 ValidationError", "already set");
    }

    [Fact]
    public async Task A_session_that_would_not_fit_in_a_header_is_refused()
    {
        await CreateRoleAsync("r", Trusting(Number));
        var tags = Enumerable.Range(1, 50).SelectMany(number => (string[])
        [
            $"Tags.member.{number}.Key=k{number}",
            $"Tags.member.{number}.Value={Convert.ToBase64String(Shake(number))}",
        ]);

        (await AssumeAsync(Root, "r", [.. tags])).ShouldFail("400 PackedPolicyTooLarge");

        static byte[] Shake(int seed) => HKDF.Expand(HashAlgorithmName.SHA256, new byte[32], 192, [(byte)seed]);
    }

    [Fact]
    public async Task Each_kind_of_session_may_call_only_what_AWS_lets_it()
    {
        Keys ann = await CreateUserAsync("ann", Everything);
        await CreateRoleAsync("r", Trusting(Number), Everything);
        (Keys Session, string Iam, string Assume)[] kinds =
        [
            ((await AssumeAsync(ann, "r")).Keys, "200", "200"),
            ((await StsAsync(ann, "GetSessionToken")).Keys, "403 InvalidClientTokenId", "200"),
            (await FederateAsync(ann, Everything), "403 InvalidClientTokenId", Denied),
        ];
        foreach ((Keys session, string iam, string assume) in kinds)
        {
            (await WriteAsync(session)).ShouldBe("200");
            (await StsAsync(session, "GetCallerIdentity")).Succeeded();
            (await Gateway.CallAsync(session, "iam", "ListRoles")).Outcome.ShouldBe(iam);
            (await AssumeAsync(session, "r")).Outcome.ShouldBe(assume);
            (await StsAsync(session, "GetSessionToken")).ShouldFail(Denied, "with session credentials");
            (await StsAsync(session, "GetFederationToken", "Name=bob")).ShouldFail(Denied, "with session credentials");
        }

        (await StsAsync(ann, "GetSessionToken", "TokenCode=123456")).ShouldFail(Denied, "MultiFactorAuthentication");
    }

    [Fact]
    public async Task No_session_has_more_rights_than_its_parent()
    {
        Keys ann = await CreateUserAsync("ann", $"{Reading},{Assuming}");
        Keys bob = await CreateUserAsync("bob", Reading);
        Keys[] sessions = [await FederateAsync(ann, Everything), (await StsAsync(ann, "GetSessionToken")).Keys];

        foreach (Keys session in sessions)
        {
            (await ReadAsync(session), await WriteAsync(session)).ShouldBe(("200", Denied));
        }

        (await ReadAsync((await StsAsync(ann, "GetFederationToken", "Name=fed")).Keys)).ShouldBe(Denied);
        (await ReadAsync(await FederateAsync(Other, Everything))).ShouldBe(Denied);
        (await StsAsync(bob, "GetFederationToken", "Name=fed")).ShouldFail(Denied, "federated-user/fed");
    }

    [Fact]
    public async Task Only_the_root_itself_reaches_the_buckets_of_other_accounts()
    {
        await CreateRoleAsync("r", Trusting(Number), Everything);
        (await Gateway.S3Async(Other, "PUT /other")).ShouldBe("200");
        Reply itself = await StsAsync(Root, "GetSessionToken", "DurationSeconds=129600");

        itself["Expiration"].ShouldBe("2026-11-23T13:00:00Z");
        (await Gateway.S3Async(itself.Keys, "GET /other")).ShouldBe("200");
        (await Gateway.S3Async((await AssumeAsync(Root, "r")).Keys, "GET /other")).ShouldBe(Denied);
        (await Gateway.S3Async(await FederateAsync(Root, Everything), "GET /other")).ShouldBe(Denied);
    }

    private async Task<Keys> FederateAsync(Keys caller, string rights) =>
        (await StsAsync(caller, "GetFederationToken", "Name=fed", $"Policy={Policy(rights)}")).Keys;
}
