using Ambry.Admin.Status;
using Ambry.Identity.Accounts;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Oidc;
using Ambry.Identity.Query;
using Ambry.Identity.Secrets;
using Ambry.Identity.Sts;
using Ambry.S3.Auth;
using Ambry.S3.Requests;

namespace Ambry.Integration.Tests.Sessions;

/// <summary>Users of a configured provider. The world's first gateway lacks that configuration.</summary>
public sealed class ExternalUserTests : WebIdentityWorld
{
    private const string Writer = "'policy':'readwrite','preferred_username':'anna'";
    private const string Unknown = "403 InvalidAccessKeyId";

    private TestGateway _own = null!;

    private OpenIdProvider Configured => new("sso", new Uri($"{Issuer.Origin}/internal"), "app");

    private IamAccount RootAccount => _own.Iam.Keys.Iam.FindAccountByNumber(Number)!;

    private ExternalUser Ann => RootAccount.Externals.Find($"{Provider}#ann").Single();

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        _own = await StartGatewayAsync(null, Configured);
    }

    [Fact]
    public async Task Another_gateway_knows_a_new_session_at_once_if_it_has_the_provider()
    {
        TestGateway other = await StartGatewayAsync(null, Configured);
        (await PutAsync((await SignInAsync("'policy':'readonly'")).Keys, other)).ShouldBe(Denied);
        Keys session = (await SignInAsync(Writer)).Keys;
        (await PutAsync(session, other)).ShouldBe("200");

        Keys key = await CreateKeyAsync();
        await Gateway.FollowAsync();

        (await PutAsync(session, Gateway), await PutAsync(key, Gateway)).ShouldBe((Invalid, Unknown));
        (await PutAsync(key, await StartGatewayAsync(null, Configured))).ShouldBe("200");
        foreach (string[] role in (string[][])[["readonly"], ["readwrite", "missing"]])
        {
            (await PutAsync(key, await StartGatewayAsync(null, Configured with { RolePolicies = role })))
                .ShouldBe(Denied);
        }
    }

    [Fact]
    public async Task The_newest_token_decides_on_sessions_and_keys_and_an_equal_one_writes_nothing()
    {
        long now = Time.GetUtcNow().ToUnixTimeSeconds();
        Keys session = (await SignInAsync($"{Writer},'iat':{now - 9},'sid':'1'")).Keys;
        Keys key = await CreateKeyAsync();
        (await SignInAsync($"'sid':'2',{Writer},'iat':{now - 8}")).Succeeded();
        (Ann.Revision, await PutAsync(key)).ShouldBe((0L, "200"));

        (await SignInAsync($"'preferred_username':'anna','iat':{now}"))
            .ShouldFail("400 InvalidParameterValue", "No policy");
        (await SignInAsync($"{Writer},'iat':{now - 8}")).Status.ShouldBe(400);

        (await PutAsync(session), await PutAsync(key)).ShouldBe((Denied, Denied));
    }

    [Theory]
    [InlineData("'typ':'Bearer','scope':'openid groups'", "'typ':'Bearer','scope':'openid'", "200")]
    [InlineData("'typ':'Bearer','scope':'openid'", "'typ':'ID'", "200")]
    [InlineData("'email':'a@b.test'", "'acr':'1'", "200")]
    [InlineData("'scp':'a b'", "'scp':'b a'", Denied)]
    [InlineData("'typ':'Bearer'", "'typ':'ID','policy':[]", Denied)]
    public async Task An_absent_claim_is_empty_only_in_a_token_of_the_same_type_and_scopes(
        string first, string second, string expected)
    {
        (await SignInAsync($"'policy':['readwrite'],{first}")).Succeeded();
        Keys key = await CreateKeyAsync();

        (await SignInAsync(second)).ShouldFail("400 InvalidParameterValue", "claim policy");

        (await PutAsync(key)).ShouldBe(expected);
    }

    [Theory]
    [InlineData("'_claim_names':{'groups':'src1'},'_claim_sources':{'src1':{'endpoint':'https://graph.test'}}")]
    [InlineData("'hasgroups':true")]
    public async Task An_overage_changes_nothing_and_the_status_names_it(string overage)
    {
        _own = await StartGatewayAsync(null, Configured with { Claim = "groups" });
        (await SignInAsync("'groups':['readwrite']")).Succeeded();
        Keys key = await CreateKeyAsync();

        (await SignInAsync($"'groups':null,{overage}")).ShouldFail("400 InvalidParameterValue", "200 groups");

        (await PutAsync(key)).ShouldBe("200");
        PeopleRules.Check(_own.Iam).ShouldHaveSingleItem().Problem.ShouldContain(Ann.Identity.FullName);
        (await SignInAsync("'groups':['readwrite']")).Succeeded();
        PeopleRules.Check(_own.Iam).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_refusal_names_the_claim_and_its_values()
    {
        (await SignInAsync("'policy':['/readwrite']")).ShouldFail("400 InvalidParameterValue", "has '/readwrite'");
        (await SignInAsync("'groups':['readwrite']")).ShouldFail("400 InvalidParameterValue", "'groups'");
    }

    [Fact]
    public async Task Keys_return_at_the_first_sign_in_through_a_client_that_is_registered_anew()
    {
        (await SignInAsync(Writer)).Succeeded();
        Keys key = await CreateKeyAsync();
        var renewed = new OpenIdProvider("new", Configured.ConfigUrl, "renewed");
        _own = await StartGatewayAsync(null, renewed);
        (await PutAsync(key)).ShouldBe(Unknown);

        (await SignInAsync($"{Writer},'aud':'renewed'")).Succeeded();

        (await PutAsync(key)).ShouldBe("200");
        RootAccount.List<ExternalUser>().ShouldHaveSingleItem();
    }

    [Fact]
    public async Task A_token_with_a_thousand_groups_and_a_picture_gives_a_session_and_a_link()
    {
        var random = new Random(1);
        string groups = string.Concat(Enumerable.Range(0, 1000).Select(_ => $"'/unit/{random.NextInt64():x}',"));
        string picture = $"'picture':'data:image/png;base64,{new string('A', 30_000)}'";

        Keys session = (await SignInAsync($"'policy':[{groups}'readwrite'],{picture}")).Keys;

        (await PutAsync(session), await OpenAsync(await ShareAsync(session))).ShouldBe(("200", "200"));
        Ann.Identity.Claims.Keys.ShouldNotContain("picture");
    }

    [Fact]
    public async Task A_link_outlasts_its_sign_in_and_a_later_sign_in_revokes_all()
    {
        string link = await ShareAsync((await SignInAsync(Writer)).Keys);
        Time.Advance(TimeSpan.FromDays(6.9));
        (await OpenAsync(link)).ShouldBe("200");

        Keys later = (await SignInAsync(Writer)).Keys;
        await (await LinksOfAsync(later)).RevokeAllAsync(default);

        (await OpenAsync(link), await OpenAsync(await ShareAsync(later))).ShouldBe((Invalid, "200"));
    }

    [Fact]
    public async Task A_link_ends_with_the_life_of_keys_and_for_good_with_its_revoked_session()
    {
        _own = await StartGatewayAsync(null, Configured with { KeyLife = TimeSpan.FromDays(5) });
        Keys[] sessions = [(await SignInAsync(Writer)).Keys, (await SignInAsync(Writer)).Keys];
        string[] links = [await ShareAsync(sessions[0]), await ShareAsync(sessions[1])];
        var store = new SessionStore(Settings, SecretSeal.None);
        await store.RevokeAsync(sessions[0].AccessKey, Time.GetUtcNow(), default);

        Time.Advance(TimeSpan.FromDays(4));
        await store.RevokeAsync("another", Time.GetUtcNow(), default);
        await _own.FollowAsync();
        (await OpenAsync(links[0]), await OpenAsync(links[1])).ShouldBe((Invalid, "200"));

        Time.Advance(TimeSpan.FromDays(2));
        (await OpenAsync(links[1])).ShouldBe("400 ExpiredToken");
    }

    [Fact]
    public async Task A_lock_out_holds_under_a_new_name_and_a_removal_for_good()
    {
        await CreateRoleAsync("next", Trusting("*"), Everything);
        Keys session = (await SignInAsync(Writer)).Keys;
        Keys[] all = [session, await ChainAsync(session), await CreateKeyAsync()];
        Task<string[]> TryAllAsync() => Task.WhenAll(all.Select(keys => PutAsync(keys)));
        (await TryAllAsync()).ShouldBe(["200", "200", "200"]);

        await new Lockouts(_own.Iam).SwitchAsync($"{Issuer.Url}#anna", disables: true, default);
        (await TryAllAsync()).ShouldBe([Invalid, Invalid, Unknown]);
        (await SignInAsync("'policy':'readwrite','preferred_username':'new'")).ShouldFail(Denied, "disabled");

        await new Lockouts(_own.Iam).SwitchAsync($"{Issuer.Url}#anna", disables: false, default);
        session = (await SignInAsync(Writer)).Keys;
        (await TryAllAsync()).ShouldBe([Invalid, Invalid, "200"]);

        all = [session, await ChainAsync(session), all[2]];
        (await TryAllAsync()).ShouldBe(["200", "200", "200"]);
        await new ExternalUsers(_own.Iam).RemoveAsync(Ann, default);
        (await SignInAsync(Writer)).Succeeded();
        (await TryAllAsync()).ShouldBe([Invalid, Invalid, Unknown]);
    }

    [Fact]
    public async Task A_lock_out_by_the_login_outlasts_the_stored_user_and_a_new_login()
    {
        (await SignInAsync(Writer)).Succeeded();
        await new Lockouts(_own.Iam).SwitchAsync($"{Issuer.Url}#anna", disables: true, default);

        await new ExternalUsers(_own.Iam).RemoveAsync(Ann, default);

        (await SignInAsync("'policy':'readwrite','preferred_username':'new'")).ShouldFail(Denied, "disabled");
    }

    [Fact]
    public async Task A_lost_policy_that_cannot_be_stored_stops_sessions_and_keys()
    {
        long now = Time.GetUtcNow().ToUnixTimeSeconds();
        Keys session = (await SignInAsync($"{Writer},'iat':{now - 9}")).Keys;
        Keys key = await CreateKeyAsync();
        (await PutAsync(session), await PutAsync(key)).ShouldBe(("200", "200"));

        _own.Line.BeforeWrite = _ => throw new IOException("full");
        (await SignInAsync($"'policy':'readonly','iat':{now - 5}")).Status.ShouldBe(503);
        _own.Line.BeforeWrite = _ => Task.CompletedTask;
        await SignInAsync($"{Writer},'iat':{now - 9}");
        (await PutAsync(session), await PutAsync(key)).ShouldBe((Invalid, Unknown));

        (await SignInAsync($"{Writer},'iat':{now}")).Succeeded();
        (await PutAsync(session), await PutAsync(key)).ShouldBe(("200", "200"));
    }

    [Fact]
    public async Task Keys_rest_while_their_user_stays_away()
    {
        _own = await StartGatewayAsync(null, Configured with { KeyLife = TimeSpan.FromDays(30) });
        (await SignInAsync(Writer)).Succeeded();
        Keys key = await CreateKeyAsync();
        Time.Advance(TimeSpan.FromDays(29));
        (await PutAsync(key)).ShouldBe("200");

        Time.Advance(TimeSpan.FromDays(2));
        (await PutAsync(key)).ShouldStartWith("40");

        (await SignInAsync(Writer)).Succeeded();
        (await PutAsync(key)).ShouldBe("200");
    }

    [Fact]
    public async Task A_refused_token_stores_nobody_and_a_real_role_keeps_its_rules()
    {
        (await SignInAsync($"{Writer},'iss':'{Issuer.Url}2'")).ShouldFail(BadToken, "issuer");
        (await SignInAsync($"{Writer},'aud':'wiki'", $"RoleArn={Configured.RoleArn}")).ShouldFail(BadToken, "audience");
        (await SignInAsync($"{Writer},'exp':1")).ShouldFail("400 ExpiredTokenException");
        (await SignInAsync("'policy':'AdministratorAccess'")).Status.ShouldBe(400);
        (await SignInAsync("'Policy':'readwrite'")).Status.ShouldBe(400);
        (await SignInAsync(Writer, $"RoleArn={RoleArn("gone")}", "RoleSessionName=web")).ShouldFail(Denied);

        _own = await StartGatewayAsync(null, Configured with { Issuer = "https://public.test" });
        Keys ofRole = (await SignInAsync(Writer, $"RoleArn={RoleArn("web")}", "RoleSessionName=web")).Keys;
        (await PutAsync(ofRole)).ShouldBe(Denied);
        RootAccount.List<ExternalUser>().ShouldBeEmpty();

        (await SignInAsync($"{Writer},'iss':'https://public.test'")).Succeeded();
        (await SignInAsync(Writer)).Succeeded();
        RootAccount.List<ExternalUser>().ShouldHaveSingleItem();
    }

    [Fact]
    public async Task A_provider_that_is_away_at_the_start_serves_when_it_returns()
    {
        Issuer.Override = _ => Task.CompletedTask;
        _own = await StartGatewayAsync(null, Configured);
        (await SignInAsync(Writer)).ShouldFail(Unreachable);

        Issuer.Override = null;
        Time.Advance(IssuerKeys.FetchPause);

        (await SignInAsync(Writer)).Succeeded();
    }

    [Fact]
    public async Task A_full_store_drops_only_idle_users_without_keys()
    {
        (await SignInAsync(Writer)).Succeeded();
        Keys key = await CreateKeyAsync();
        var large = new Dictionary<string, string[]> { ["large"] = [new string('x', 250_000)] };
        Task AdmitAsync(int number) => new ExternalUsers(_own.Iam)
            .AdmitAsync(Ann.Identity with { Subject = $"{number}", Claims = large }, Time.GetUtcNow(), default)
            .AsTask();
        Time.Advance(TimeSpan.FromSeconds(1));
        for (int number = 0; RootAccount.ExternalBytes + 251_000 < ExternalUsers.BytesMax; number++)
        {
            await AdmitAsync(number);
        }

        await Should.ThrowAsync<QueryException>(AdmitAsync(-1));
        Time.Advance(ExternalUsers.IdleAfter);
        await AdmitAsync(-1);

        (await PutAsync(key)).ShouldBe("200");
    }

    private Task<Reply> SignInAsync(string claims, params string[] more) => _own.CallAsync(
        null, "sts", "AssumeRoleWithWebIdentity", [$"WebIdentityToken={Issuer.Sign(Claims(claims))}", .. more]);

    private async Task<Keys> ChainAsync(Keys session) =>
        (await _own.CallAsync(session, "sts", "AssumeRole", $"RoleArn={RoleArn("next")}", "RoleSessionName=on")).Keys;

    private Task<string> PutAsync(Keys keys, TestGateway? at = null) => (at ?? _own).S3Async(keys, "PUT /bucket/y");

    private async Task<ShareLinks> LinksOfAsync(Keys maker) => new(
        _own.SessionKeys,
        _own.Iam.Keys.Iam,
        (await _own.Credentials.FindAsync(maker.AccessKey, maker.Token, default))!,
        Time.GetUtcNow());

    private async Task<string> ShareAsync(Keys maker) => (await (await LinksOfAsync(maker))
        .CreateAsync(new UnsignedRequest("GET", _own.Host, "bucket/x"), 604_800, "us-east-1", default)).Target;

    private async Task<string> OpenAsync(string link) =>
        (await _own.SendAsync(new S3Request("GET", link, _own.Host, new S3Headers()))).Outcome;

    private async Task<Keys> CreateKeyAsync()
    {
        var wanted = new NewCredential(null, null) { IamUserId = Ann.Id, Service = new("", null, null) };
        CredentialRecord key = (await _own.Iam.Credentials.CreateAsync(wanted, default)).Record!;
        await _own.Iam.RefreshKeysAsync([key.AccessKey], default);
        return new Keys(key.AccessKey, key.SecretKey);
    }
}
