using Ambry.Identity.Iam.Actions;
using Ambry.Identity.Oidc;
using Ambry.Identity.Query;
using Ambry.Identity.Sts;
using Ambry.Integration.Tests.Iam;
using Ambry.Network;
using Ambry.S3.Operations;

namespace Ambry.Integration.Tests.Sessions;

/// <summary>Rights are revoked through one gateway while another has not learned of it.</summary>
public sealed class CutOffGatewayTests : WebIdentityWorld
{
    private const string Unavailable = "503 ServiceUnavailable";
    private const string UnknownKey = "403 InvalidClientTokenId";

    private static readonly TimeSpan TooLong = TimeSpan.FromSeconds(6);

    private static readonly string[] StsActions =
        ["GetCallerIdentity", "GetSessionToken", "GetFederationToken", "AssumeRole"];

    private Keys _admin = null!;
    private TestGateway _behind = null!;

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        _admin = await CreateUserAsync("admin", Everything);
        _behind = await StartGatewayAsync();
    }

    [Theory]
    [InlineData("deleted key", "403 InvalidAccessKeyId")]
    [InlineData("disabled key", "403 InvalidAccessKeyId")]
    [InlineData("key of a removed account", "403 InvalidAccessKeyId")]
    [InlineData("session of a deleted key", Invalid)]
    [InlineData("revoked session", Invalid)]
    public async Task Every_operation_refuses_a_key_revoked_while_this_gateway_was_cut_off(string caller, string inS3)
    {
        Keys keys = caller.Contains("session") ? (await StsAsync(_admin, "GetSessionToken")).Keys
            : caller.Contains("account") ? Other
            : _admin;
        (await _behind.CallAsync(keys, "sts", "GetCallerIdentity")).Succeeded();
        _behind.Line.Cut();
        await RevokeAsync(caller);
        Time.Advance(TooLong);

        (await FindOtherAnswersAsync(keys, Unavailable, Unavailable)).ShouldBeEmpty();
        _behind.Line.Restore();
        (await FindOtherAnswersAsync(keys, inS3, UnknownKey)).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_gateway_serves_through_an_election_and_catches_up_on_demand_after_a_longer_cut()
    {
        Time.Advance(TooLong);
        (await _behind.S3Async(_admin, "GET /bucket/x")).ShouldBe("200");
        _behind.Line.Cut();
        Keys late = await CreateUserAsync("late", Reading);

        Time.Advance(TimeSpan.FromSeconds(4));
        (await _behind.S3Async(_admin, "GET /bucket/x")).ShouldBe("200");
        Time.Advance(TooLong);
        (await _behind.S3Async(late, "GET /bucket/x")).ShouldBe(Unavailable);
        (await _behind.CallAsync(Root, "sts", "GetCallerIdentity")).Outcome.ShouldBe("200");

        _behind.Line.Restore();
        (await _behind.S3Async(late, "GET /bucket/x")).ShouldBe("200");
    }

    [Fact]
    public async Task An_account_that_cannot_be_read_is_refused_and_does_not_hold_up_the_others()
    {
        Keys eve = await CreateUserAsync("eve", Everything, Other);
        await _behind.FollowAsync();
        _behind.Line.BeforeRead = name =>
            name.Contains("/other/") ? throw new IOException("unreadable") : Task.CompletedTask;
        (await Gateway.CallAsync(Other, "iam", "DeleteUserPolicy", "UserName=eve", "PolicyName=p")).Succeeded();
        await IamAsync("DeleteUserPolicy", "UserName=admin", "PolicyName=p");

        await _behind.FollowAsync();
        (await _behind.S3Async(_admin, "GET /")).ShouldBe(Denied);
        Logger.Warnings.ShouldContain(line => line.Contains("account other cannot be read"));
        Time.Advance(TooLong);
        (await _behind.S3Async(eve, "GET /")).ShouldBe(Unavailable);
        (await _behind.S3Async(Other, "GET /"), await _behind.S3Async(_admin, "GET /")).ShouldBe(("200", Denied));

        _behind.Line.BeforeRead = _ => Task.CompletedTask;
        (await _behind.S3Async(eve, "GET /")).ShouldBe(Denied);
    }

    [Fact]
    public async Task A_web_identity_is_not_trusted_by_a_role_deleted_while_this_gateway_was_cut_off()
    {
        Keys session = (await ExchangeAsync(Issuer.Sign(Claims()))).Keys;
        (await _behind.S3Async(session, "GET /bucket/x")).ShouldBe("200");
        await IamAsync("DeleteRolePolicy", "RoleName=web", "PolicyName=p");
        await IamAsync("DeleteRole", "RoleName=web");
        Time.Advance(TooLong);

        Reply reply = await _behind.CallAsync(
            caller: null,
            "sts",
            "AssumeRoleWithWebIdentity",
            [$"RoleArn={RoleArn("web")}", "RoleSessionName=web", $"WebIdentityToken={Issuer.Sign(Claims())}"]);

        reply.Outcome.ShouldBe(Denied);
        (await _behind.S3Async(session, "GET /bucket/x")).ShouldBe(Invalid);
    }

    [Theory]
    [InlineData("deleted key", "CreateAccessKey", UnknownKey)]
    [InlineData("disabled key", "CreateUser", UnknownKey)]
    [InlineData("deleted policy", "CreateUser", Denied)]
    [InlineData("deleted policy", "CreateAccessKey", Denied)]
    public async Task An_IAM_change_sees_a_revocation_that_its_gateway_has_not_followed(
        string revoked, string action, string outcome)
    {
        await RevokeAsync(revoked);

        string user = action == "CreateUser" ? "UserName=new" : "UserName=admin";
        (await _behind.CallAsync(_admin, "iam", action, user)).Outcome.ShouldBe(outcome);
    }

    [Fact]
    public async Task An_IAM_change_of_a_role_session_sees_that_its_parent_key_was_disabled()
    {
        await CreateRoleAsync("ops", Trusting(Number), Everything);
        Keys session = (await AssumeAsync(_admin, "ops")).Keys;
        await _behind.FollowAsync();
        (await _behind.CallAsync(session, "iam", "CreateUser", "UserName=first")).Succeeded();

        await RevokeAsync("disabled key");

        (await _behind.CallAsync(session, "iam", "CreateUser", "UserName=second")).Outcome.ShouldBe(UnknownKey);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_key_that_is_deleted_while_it_creates_another_leaves_none(bool isOfAccount)
    {
        Keys caller = isOfAccount ? Other : _admin;
        _behind.Line.BeforeWrite = async _ =>
        {
            _behind.Line.BeforeWrite = _ => Task.CompletedTask;
            (await Gateway.CallAsync(caller, "iam", "DeleteAccessKey", $"AccessKeyId={caller.AccessKey}")).Succeeded();
        };

        (await _behind.CallAsync(caller, "iam", "CreateAccessKey")).Outcome.ShouldBe(UnknownKey);

        (await Settings.ListAsync("credential/", default)).ShouldHaveSingleItem();
    }

    [Fact]
    public async Task A_key_that_is_disabled_while_it_enables_itself_stays_disabled()
    {
        int reads = 0;
        _behind.Line.BeforeRead = name =>
            name == $"credential/{_admin.AccessKey}" && ++reads == 2 ? RevokeAsync("disabled key") : Task.CompletedTask;

        Reply reply = await _behind.CallAsync(
            _admin, "iam", "UpdateAccessKey", $"AccessKeyId={_admin.AccessKey}", "Status=Active");

        reply.Outcome.ShouldBe(UnknownKey);
        (await IamAsync("ListAccessKeys", "UserName=admin"))["Status"].ShouldBe("Inactive");
    }

    private static IEnumerable<string> IamActionNames()
    {
        var actions = new QueryActions();
        ProviderActions.Register(
            IamActions.Register(actions, new IamGateway(new Host.MemorySettings()).Services),
            new OutboundGuard([], "oidc.privateOrigins"));
        return actions.All.Select(action => action.Name);
    }

    private static string RequestOf(S3Operation operation)
    {
        string path = operation.ControlPathOf("bucket")
            ?? operation.Level switch { S3Level.Service => "/", S3Level.Bucket => "/bucket", _ => "/bucket/x" };
        string?[] query = [operation.Selector, .. operation.Refinements.Select(n => n.Contains('=') ? n : $"{n}=1")];
        string value = operation.ControlPath is null ? "/bucket/x" : Number;
        return $"{operation.Method} {path}?{string.Join('&', query)}"
            + (operation.Header is { } name ? $"|{name}: {value}" : "");
    }

    private async Task RevokeAsync(string what)
    {
        string[] key = ["UserName=admin", $"AccessKeyId={_admin.AccessKey}"];
        await (what switch
        {
            "disabled key" => IamAsync("UpdateAccessKey", [.. key, "Status=Inactive"]),
            "deleted policy" => IamAsync("DeleteUserPolicy", "UserName=admin", "PolicyName=p"),
            "key of a removed account" => Users.RemoveAsync("other", heir: null, default).AsTask(),
            "revoked session" =>
                new SessionStore(Settings, Gateway.Seal).RevokeAsync(Number, Time.GetUtcNow(), default).AsTask(),
            _ => IamAsync("DeleteAccessKey", key),
        });
    }

    /// <summary>Sends every operation of S3, IAM and STS that is signed in a header.</summary>
    private async Task<List<string>> FindOtherAnswersAsync(Keys caller, string inS3, string inServices)
    {
        List<(string Name, Reply Reply, string Expected)> answers = [];
        foreach (S3Operation operation in S3OperationTable.All.Where(
            one => one.Kind is not (S3OperationKind.CorsPreflight or S3OperationKind.PostObject)))
        {
            answers.Add((operation.Name, await _behind.S3Async(caller, RequestOf(operation), ""), inS3));
        }

        foreach (string action in IamActionNames().Concat(StsActions))
        {
            string service = StsActions.Contains(action) ? "sts" : "iam";
            answers.Add((action, await _behind.CallAsync(caller, service, action), inServices));
        }

        // The answer to a HEAD has no code.
        return [.. answers
            .Where(one => one.Reply.Text.Length == 0
                ? $"{one.Reply.Status}" != one.Expected[..3]
                : one.Reply.Outcome != one.Expected)
            .Select(one => $"{one.Name}: {one.Reply.Status}")];
    }
}
