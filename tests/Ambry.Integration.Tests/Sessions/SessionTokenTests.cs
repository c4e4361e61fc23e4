using System.Buffers.Text;
using System.Text;
using Ambry.Identity.Secrets;
using Ambry.Identity.Sts;
using Ambry.S3.Auth;
using Ambry.S3.Requests;

namespace Ambry.Integration.Tests.Sessions;

public sealed class SessionTokenTests : SessionWorld
{
    private Keys _ann = null!;
    private Keys _session = null!;

    private SessionStore Store => new(Settings, Gateway.Seal);

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        _ann = await CreateUserAsync("ann", Everything);
        await CreateRoleAsync("r", Trusting(Number), Everything);
        _session = (await AssumeAsync(_ann, "r")).Keys;
        (await ReadAsync(_session)).ShouldBe("200");
    }

    [Fact]
    public async Task A_session_and_its_presigned_urls_expire_together()
    {
        S3Request url = Gateway.Signer(_session)
            .Presign("GET", "/bucket/x", 86_400, [("X-Amz-Security-Token", _session.Token!)]);

        Time.Advance(TimeSpan.FromSeconds(3599));
        (await Gateway.SendAsync(url)).Outcome.ShouldBe("200");
        Time.Advance(TimeSpan.FromSeconds(1));

        (await Gateway.SendAsync(url)).Outcome.ShouldBe("400 ExpiredToken");
        (await ReadAsync(_session)).ShouldBe("400 ExpiredToken");
        (await StsAsync(_session, "GetCallerIdentity")).ShouldFail("403 ExpiredToken");
    }

    [Fact]
    public async Task A_token_works_only_unchanged_and_with_its_own_key_and_secret()
    {
        Keys second = (await AssumeAsync(_ann, "r")).Keys;
        byte[] token = Base64Url.DecodeFromChars(_session.Token);

        for (int i = 0; i < token.Length; i++)
        {
            token[i] ^= 1;
            (await FindAsync(_session with { Token = Base64Url.EncodeToString(token) })).ShouldBeNull($"byte {i}");
            token[i] ^= 1;
        }

        foreach (string other in (string[])[second.Token!, _session.Token![..40], "not/a+token", new('A', 9_000)])
        {
            (await ReadAsync(_session with { Token = other })).ShouldBe(Invalid);
        }

        (await ReadAsync(_session with { Token = null })).ShouldBe("403 InvalidAccessKeyId");
        (await ReadAsync(_session with { Secret = second.Secret })).ShouldBe("403 SignatureDoesNotMatch");
        (await ReadAsync(_ann with { Token = _session.Token })).ShouldBe(Invalid);
        (await StsAsync(_session with { Token = "x" }, "GetCallerIdentity")).ShouldFail("403 InvalidClientTokenId");
    }

    [Fact]
    public async Task A_new_role_with_the_old_name_has_no_sessions()
    {
        await IamAsync("DeleteRolePolicy", "RoleName=r", "PolicyName=p");
        await IamAsync("DeleteRole", "RoleName=r");
        (await ReadAsync(_session)).ShouldBe(Invalid);

        await CreateRoleAsync("r", Trusting(Number), Everything);

        (await ReadAsync(_session)).ShouldBe(Invalid);
    }

    [Fact]
    public async Task Every_session_of_a_chain_depends_on_the_parent_key()
    {
        Keys[] sessions =
        [
            _session,
            (await AssumeAsync(_session, "r")).Keys,
            (await StsAsync(_ann, "GetSessionToken")).Keys,
            (await StsAsync(_ann, "GetFederationToken", "Name=fed", $"Policy={Policy(Reading)}")).Keys,
        ];
        foreach ((string status, string outcome) in new[] { ("Inactive", Invalid), ("Active", "200") })
        {
            await IamAsync("UpdateAccessKey", "UserName=ann", $"AccessKeyId={_ann.AccessKey}", $"Status={status}");
            (await Task.WhenAll(sessions.Select(ReadAsync))).ShouldAllBe(one => one == outcome);
        }

        await IamAsync("DeleteAccessKey", "UserName=ann", $"AccessKeyId={_ann.AccessKey}");
        (await Task.WhenAll(sessions.Select(ReadAsync))).ShouldAllBe(one => one == Invalid);
    }

    [Fact]
    public async Task A_new_secret_under_the_parent_key_s_name_ends_its_sessions()
    {
        Keys session = (await StsAsync(Root, "GetSessionToken")).Keys;
        (await ReadAsync(session)).ShouldBe("200");

        Gateway.UseRoot(Root with { Secret = "another-secret-of-the-root" });

        (await ReadAsync(session)).ShouldBe(Invalid);
    }

    [Fact]
    public async Task A_deny_on_the_issue_time_stops_only_older_sessions()
    {
        Time.Advance(TimeSpan.FromSeconds(2));
        string older = "{'DateLessThan':{'aws:TokenIssueTime':'2026-11-23T12:00:01Z'}}";

        await SetRightsAsync("r", Everything, $"{{'Effect':'Deny','Action':'*','Resource':'*','Condition':{older}}}");

        (await ReadAsync(_session), await ReadAsync((await AssumeAsync(_ann, "r")).Keys)).ShouldBe((Denied, "200"));
    }

    [Fact]
    public async Task A_revocation_ends_sessions_and_their_descendants_but_no_later_ones()
    {
        string roleId = (await IamAsync("GetRole", "RoleName=r"))["RoleId"]!;
        string userId = (await IamAsync("GetUser", "UserName=ann"))["UserId"]!;
        await CreateRoleAsync("next", Trusting(Number), Everything);
        Keys bystander = (await StsAsync(Other, "GetSessionToken")).Keys;

        foreach (string? source in (string?[])[roleId, userId, _ann.AccessKey, Number, null])
        {
            Keys parent = (await AssumeAsync(_ann, "r")).Keys;
            Keys child = (await AssumeAsync(parent, "next")).Keys;
            (await ReadAsync(child)).ShouldBe("200");

            await Store.RevokeAsync(source ?? parent.AccessKey, Time.GetUtcNow(), default);
            await Gateway.FollowAsync();

            (await ReadAsync(parent), await ReadAsync(child)).ShouldBe((Invalid, Invalid));
            (await StsAsync(bystander, "GetCallerIdentity")).Succeeded();
        }
    }

    [Fact]
    public async Task A_revoked_session_starts_no_other_at_a_gateway_that_has_not_caught_up()
    {
        await Store.RevokeAllAsync(default);

        (await AssumeAsync(_session, "r")).ShouldFail("403 InvalidClientTokenId");
        (await ReadAsync(_session)).ShouldBe(Invalid);
    }

    /// <summary>Any name may end share links, also the key of a session.</summary>
    [Theory]
    [InlineData("ASIAAAAAAAAAAAAAA", 337)]
    [InlineData("ASIA0AAAAAAAAAAAA", 337)]
    [InlineData("", 337)]
    public async Task Revocations_are_dropped_once_their_sessions_have_expired(string prefix, int hours)
    {
        await Store.RevokeAsync($"{prefix}OLD", Time.GetUtcNow(), default);
        await Store.RevokeAsync($"{prefix}MID", Time.GetUtcNow().AddHours(12), default);
        await Store.RevokeAsync("new", Time.GetUtcNow().AddHours(hours), default);

        (await ReadStateAsync()).Revoked.Keys.ShouldBe([$"{prefix}MID", "new"], ignoreOrder: true);
    }

    [Fact]
    public async Task Another_gateway_accepts_a_token_under_a_key_that_it_has_not_seen()
    {
        TestGateway second = await StartGatewayAsync();
        (await second.S3Async(_session, "GET /bucket/x")).ShouldBe("200");

        await Store.RevokeAllAsync(default);

        (await second.S3Async((await AssumeAsync(_ann, "r")).Keys, "GET /bucket/x")).ShouldBe("200");
    }

    [Fact]
    public async Task Tokens_outlive_the_sealing_of_their_key_and_the_rotation_of_the_key_ring()
    {
        (string first, string second) = (KeyRing.NewKey(), KeyRing.NewKey());
        string key = (await ReadStateAsync()).Key!;

        foreach (string ring in (string[])[first, $"{second} {first}"])
        {
            var seal = new SecretSeal(KeyRing.Parse(ring), isAlone: false);
            (await new SecretSealing(Settings, seal).RunAsync(default)).Fault.ShouldBeNull();
        }

        Encoding.UTF8.GetString((await ReadStateAsync()).ToJson()).ShouldNotContain(key);
        (await (await StartGatewayAsync(KeyRing.Parse(second))).S3Async(_session, "GET /bucket/x")).ShouldBe("200");
        (await StsAsync(Root, "GetSessionToken")).ShouldFail("503 ServiceUnavailable");
    }

    [Fact]
    public async Task An_unknown_field_in_the_stored_state_stops_all_sessions()
    {
        string newer = Encoding.UTF8.GetString((await ReadStateAsync()).ToJson()).Replace("\"serial\"", "\"newer\"");
        await Settings.PutAsync(SessionState.SettingName, Encoding.UTF8.GetBytes(newer), null, default);

        await Gateway.FollowAsync();

        (await ReadAsync(_session)).ShouldBe(Invalid);
    }

    [Fact]
    public async Task A_token_is_decrypted_once_and_the_cache_is_bounded()
    {
        (await FindAsync(_session)).ShouldBeSameAs(await FindAsync(_session));
        SessionState state = await ReadStateAsync();
        byte[] key = Convert.FromHexString(state.Key!);
        byte[] packed = SessionTokens.Pack(SessionTokens.TryOpen(_session.Token!, _session.AccessKey, key)!);

        for (int i = 0; i <= SessionCredentials.CachedMax; i++)
        {
            string accessKey = SessionTokens.NewAccessKey();
            var keys = new Keys(accessKey, "", SessionTokens.Seal(packed, accessKey, key, state.Generation));
            (await FindAsync(keys)).ShouldNotBeNull();
        }

        Gateway.Credentials.CachedCount.ShouldBeLessThanOrEqualTo(SessionCredentials.CachedMax);
    }

    private ValueTask<S3Credential?> FindAsync(Keys keys) =>
        Gateway.Credentials.FindAsync(keys.AccessKey, keys.Token, default);

    private async Task<SessionState> ReadStateAsync() =>
        SessionState.Parse((await Settings.FindAsync(SessionState.SettingName, default))!);
}
