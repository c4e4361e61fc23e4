using System.Web;
using Ambry.Identity.Accounts;
using Ambry.Identity.Query;
using Ambry.Identity.Sts;
using Ambry.S3.Auth;
using Ambry.S3.Requests;

namespace Ambry.Integration.Tests.Sessions;

/// <summary>Lock-outs and share links across gateways and days.</summary>
public sealed class DisabledIdentityTests : WebIdentityWorld
{
    private const string Unknown = "403 InvalidAccessKeyId";

    [Theory]
    [InlineData("other")]
    [InlineData("other/ann")]
    public async Task A_lock_out_at_another_gateway_ends_sessions_and_chains_for_good(string name)
    {
        Keys ann = await CreateUserAsync("ann", Everything, Other);
        await CreateRoleAsync("first", Trusting(OtherNumber), Everything);
        await CreateRoleAsync("second", Trusting(Number), Reading);
        Keys own = (await StsAsync(ann, "GetSessionToken")).Keys;
        Keys first = (await AssumeAsync(own, "first")).Keys;
        Keys[] all = [ann, own, first, (await AssumeAsync(first, "second")).Keys];
        (await Task.WhenAll(all.Select(ReadAsync))).ShouldBe([Denied, Denied, "200", "200"]);

        await SwitchAsync(name, disables: true);
        (await Task.WhenAll(all.Select(ReadAsync))).ShouldBe([Unknown, Invalid, Invalid, Invalid]);
        (await new Lockouts(Gateway.Iam).ListAsync(default)).Names.ShouldBe([name]);

        await SwitchAsync(name, disables: false);
        (await Task.WhenAll(all.Select(ReadAsync))).ShouldBe([Denied, Invalid, Invalid, Invalid]);
        (await ReadAsync((await AssumeAsync(ann, "first")).Keys)).ShouldBe("200");
    }

    [Theory]
    [InlineData("ann")]
    [InlineData("ann@example.com")]
    public async Task A_person_of_a_provider_is_locked_out_alone(string name)
    {
        await CreateRoleAsync("next", Trusting(RoleArn("web")), Reading);
        string token = Issuer.Sign(Claims("'email':'ann@example.com'"));
        Keys ann = (await ExchangeAsync(token)).Keys;
        Keys bob = (await ExchangeAsync(Issuer.Sign(Claims("'sub':'bob'")))).Keys;
        Keys[] all = [ann, (await AssumeAsync(ann, "next")).Keys, bob];
        string link = await ShareAsync(ann);

        await SwitchAsync($"{Issuer.Url}#{name}", disables: true);
        (await ExchangeAsync(token)).Outcome.ShouldBe(Denied);
        await SwitchAsync($"{Provider}#{name}", disables: false);

        (await Task.WhenAll(all.Select(ReadAsync))).ShouldBe([Invalid, Invalid, "200"]);
        (await OpenAsync(link)).ShouldBe(Invalid);
        (await ReadAsync((await ExchangeAsync(token)).Keys)).ShouldBe("200");
    }

    [Fact]
    public async Task A_link_has_the_present_policy_and_expiry_of_its_service_account()
    {
        var job = new Keys("job", "the-secret-of-the-job");
        await StoreAsync(Reading, null);
        string link = await ShareAsync(job);

        await StoreAsync(Reading.Replace("GetObject", "PutObject"), null);
        (await OpenAsync(link)).ShouldBe(Denied);

        await StoreAsync(Reading, Time.GetUtcNow().AddSeconds(-1));
        (await OpenAsync(link)).ShouldBe("400 ExpiredToken");
        Gateway.Credentials.FindRefused("job", Time.GetUtcNow())!.Value.Cause.ShouldEndWith("has expired");

        async Task StoreAsync(string rights, DateTimeOffset? expiry)
        {
            var key = new CredentialRecord(job.AccessKey, job.Secret, true, Time.GetUtcNow(), "")
            {
                Service = new ServiceAccount("", Policy(rights.Replace("'*'", "'arn:aws:s3:::*'")), expiry),
            };
            await Settings.PutAsync(key.SettingName, key.ToJson(), null, default);
            await Gateway.FollowAsync();
        }
    }

    [Fact]
    public async Task A_revocation_lasts_as_long_as_a_link()
    {
        string[] links = [await ShareAsync(Root), await ShareAsync(Root)];
        (await TryRevokeAsync(Other, links[0])).ShouldBeFalse();
        (await TryRevokeAsync(Root, links[1])).ShouldBeTrue();

        Time.Advance(TimeSpan.FromDays(6.9));
        await SwitchAsync("other", disables: true);

        (await Task.WhenAll(links.Select(OpenAsync))).ShouldBe(["200", Invalid]);
        Time.Advance(TimeSpan.FromDays(0.2));
        (await OpenAsync(links[0])).ShouldNotBe("200");
    }

    [Fact]
    public async Task A_user_at_its_limit_of_revocations_can_still_revoke_all_its_links()
    {
        string last = await ShareAsync(Root);
        for (int i = 0; i < ShareLinks.RevocationsOfIdentityMax; i++)
        {
            await TryRevokeAsync(Root, await ShareAsync(Root));
        }

        await Should.ThrowAsync<QueryException>(TryRevokeAsync(Root, last));
        await (await LinksOfAsync(Root)).RevokeAllAsync(default);

        (await OpenAsync(last)).ShouldBe(Invalid);
        Gateway.SessionKeys.State!.Revoked.Count.ShouldBe(2);
        await ShareAsync(Root);
    }

    [Fact]
    public async Task A_full_list_of_revocations_stops_the_enabling_but_not_the_lock_out()
    {
        Keys session = (await StsAsync(await CreateUserAsync("ann", Reading), "GetSessionToken")).Keys;
        var revoked = Enumerable.Range(0, SessionStore.RevocationsMax)
            .ToDictionary(i => $"{i}", _ => new Revocation(0, Time.GetUtcNow()));
        SessionState full = Gateway.SessionKeys.State! with { Revoked = revoked };
        await Settings.PutAsync(SessionState.SettingName, full.ToJson(), null, default);

        await SwitchAsync("root/ann", disables: true);
        await Should.ThrowAsync<IOException>(SwitchAsync("root/ann", disables: false));

        await Gateway.FollowAsync();
        (await ReadAsync(session)).ShouldBe(Invalid);
    }

    [Fact]
    public async Task No_chosen_name_passes_for_the_root_in_an_access_record()
    {
        Keys user = await CreateUserAsync("Root", Everything, Other);
        Keys federated = (await StsAsync(user, "GetFederationToken", "Name=root")).Keys;

        (await FindAsync(user)).Principal.LogName.ShouldEndWith($"{OtherNumber}:user/Root");
        (await FindAsync(federated)).Principal.LogName.ShouldEndWith($"{OtherNumber}:federated-user/root");
    }

    private async Task SwitchAsync(string name, bool disables)
    {
        await new Lockouts((await StartGatewayAsync()).Iam).SwitchAsync(name, disables, default);
        await Gateway.FollowAsync();
    }

    private async Task<S3Credential> FindAsync(Keys keys) =>
        (await Gateway.Credentials.FindAsync(keys.AccessKey, keys.Token, default))!;

    private async Task<ShareLinks> LinksOfAsync(Keys maker) =>
        new(Gateway.SessionKeys, Gateway.Iam.Keys.Iam, await FindAsync(maker), Time.GetUtcNow());

    private async Task<string> ShareAsync(Keys maker)
    {
        var request = new UnsignedRequest("GET", Gateway.Host, "bucket/x");
        (string link, _) = await (await LinksOfAsync(maker)).CreateAsync(request, 604_800, "us-east-1", default);
        (await OpenAsync(link)).ShouldBe("200");
        return link;
    }

    private async Task<bool> TryRevokeAsync(Keys caller, string link)
    {
        var query = HttpUtility.ParseQueryString(link.Split('?')[1]);
        return await (await LinksOfAsync(caller)).TryRevokeAsync(
            query["X-Amz-Credential"]!.Split('/')[0], query["X-Amz-Security-Token"]!, default);
    }

    private async Task<string> OpenAsync(string link) =>
        (await Gateway.SendAsync(new S3Request("GET", link, Gateway.Host, new S3Headers()))).Outcome;
}
