using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Ambry.Integration.Tests.Sessions;

public sealed class WebIdentityTests : WebIdentityWorld
{
    [Fact]
    public async Task Claims_choose_the_role_and_fill_policy_variables()
    {
        await CreateRoleAsync(
            "home",
            TrustingWeb($"'StringEquals':{{'{Provider}:realm_access.roles':'writer','{Provider}:aud':'app'}}"),
            $"{{'Effect':'Allow','Action':'s3:PutObject','Resource':['arn:aws:s3:::bucket/${{{Provider}:sub}}/*',"
                + "'arn:aws:s3:::bucket/${jwt:preferred_username}/*']}");
        string writer = Issuer.Sign(Claims("'realm_access':{'roles':['a','writer']},'preferred_username':'*'"));

        Reply reply = await ExchangeAsync(writer, "home");

        (reply["SubjectFromWebIdentityToken"], reply["Audience"], reply["Provider"])
            .ShouldBe(("ann", "app", ProviderArn));
        (await WriteAsync(reply.Keys, "ann/y"), await WriteAsync(reply.Keys, "*/y")).ShouldBe(("200", "200"));
        (await WriteAsync(reply.Keys, "bob/y")).ShouldBe(Denied);
        (await ExchangeAsync(Issuer.Sign(Claims()), "home")).ShouldFail(Denied, "Not authorized to perform");
        (await ExchangeAsync(writer, "none")).ShouldFail(Denied, "Not authorized to perform");
    }

    [Fact]
    public async Task The_claims_must_name_the_issuer_a_client_and_the_present_time()
    {
        long now = Time.GetUtcNow().ToUnixTimeSeconds();
        (string Changes, string Outcome, string Message)[] cases =
        [
            ("'aud':['account','app']", "200", ""),
            ("'aud':'account','azp':'app'", "200", ""),
            ($"'exp':{now - 59},'nbf':{now + 60}", "200", ""),
            ("'aud':'other'", BadToken, "Incorrect token audience"),
            ("'aud':null", BadToken, "no audience"),
            ($"'exp':{now - 60}", "400 ExpiredTokenException", "Token expired"),
            ("'exp':null", BadToken, "no expiry"),
            ("'exp':'never'", BadToken, ""),
            ("'exp':1e400", BadToken, ""),
            ($"'nbf':{now + 61}", BadToken, "not valid yet"),
            ($"'iat':{now + 61}", BadToken, "not valid yet"),
            ($"'iss':'{Issuer.Url}/'", BadToken, "No OpenIDConnect provider found"),
            ($"'iss':'{Issuer.Url.ToUpperInvariant()}'", BadToken, "No OpenIDConnect provider found"),
            ("'iss':null", BadToken, "no issuer"),
            ("'sub':null", BadToken, "subject"),
            ("'Sub':'root'", BadToken, "two claims"),
            ($"'{new string('a', 200)}':{{'{new string('b', 200)}':1}}", BadToken, "at most"),
            (string.Join(',', Enumerable.Range(0, 200).Select(number => $"'c{number}':1")), BadToken, "at most"),
            ("'groups':'staffing'", Denied, ""),
        ];
        foreach ((string changes, string outcome, string message) in cases)
        {
            Reply reply = await ExchangeAsync(Issuer.Sign(Claims(changes)));

            reply.Outcome.ShouldBe(outcome, changes + reply.Text);
            $"{reply["Message"]}".ShouldContain(message);
        }
    }

    [Fact]
    public async Task Only_a_signature_by_a_published_strong_key_counts()
    {
        using ECDsa published = TestIssuer.NewKey(), forged = TestIssuer.NewKey();
        using var weak = RSA.Create(1024);
        (Issuer.Keys["ec"], Issuer.Keys["weak"]) = (published, weak);
        string[] good = Issuer.Sign(Claims(), "ec").Split('.');
        string shared = $"{TestIssuer.Encode("""{"alg":"HS256","kid":"ec"}""")}.{good[1]}";
        byte[] mac = HMACSHA256.HashData(published.ExportSubjectPublicKeyInfo(), Encoding.ASCII.GetBytes(shared));
        string[] bad =
        [
            Issuer.Sign(Claims(), "ec", forged),
            Issuer.Sign(Claims(), "weak"),
            Issuer.Sign(Claims().Replace("{", """{"sub":"root","""), "ec"),
            Issuer.Sign("[1]"),
            Issuer.Sign(Claims().Replace("\"all\"", "\"\\ud800\"")),
            $"{good[0]}.{TestIssuer.Encode(Claims("'sub':'root'"))}.{good[2]}",
            $"{good[0]}.{good[1]}.",
            $"{TestIssuer.Encode("""{"alg":"none"}""")}.{good[1]}.",
            $"{shared}.{Base64Url.EncodeToString(mac)}",
            "not a token",
            "a.b.c.d.e",
        ];

        (await ExchangeAsync($"\ufeff{string.Join('.', good)}\r\n")).Succeeded();
        foreach (string token in bad)
        {
            (await ExchangeAsync(token)).Outcome.ShouldBe(BadToken, token);
        }
    }

    [Fact]
    public async Task Session_tags_come_from_AWS_s_claim()
    {
        await CreateRoleAsync(
            "team",
            TrustingWeb(""),
            "{'Effect':'Allow','Action':'s3:*','Resource':'arn:aws:s3:::bucket/${aws:PrincipalTag/team}/*'}");
        string token = Issuer.Sign(Claims("'https://aws.amazon.com/tags':{'principal_tags':{'team':['blue']}}"));

        Keys session = (await ExchangeAsync(token, "team")).Keys;

        (await WriteAsync(session, "blue/y"), await WriteAsync(session, "red/y")).ShouldBe(("200", Denied));
    }

    [Fact]
    public async Task A_role_that_trusts_every_account_does_not_trust_a_web_identity()
    {
        await CreateRoleAsync("open", Trusting("*"), Everything);

        (await ExchangeAsync(Issuer.Sign(Claims()), "open")).ShouldFail(Denied);
    }

    [Fact]
    public async Task Deleting_the_provider_ends_its_sessions_for_good()
    {
        Keys session = (await ExchangeAsync(Issuer.Sign(Claims()))).Keys;
        (await ReadAsync(session)).ShouldBe("200");

        await IamAsync("DeleteOpenIDConnectProvider", $"OpenIDConnectProviderArn={ProviderArn}");
        (await ReadAsync(session)).ShouldBe(Invalid);
        await AddProviderAsync(Issuer.Url);

        (await ReadAsync(session)).ShouldBe(Invalid);
    }

    [Fact]
    public async Task The_provider_actions_change_who_is_accepted_and_need_permission()
    {
        string target = $"OpenIDConnectProviderArn={ProviderArn}";
        string token = Issuer.Sign(Claims("'aud':'second'"));
        Keys ann = await CreateUserAsync("ann", Reading);

        await IamAsync("AddClientIDToOpenIDConnectProvider", target, "ClientID=second");
        (await ExchangeAsync(token)).Succeeded();
        await IamAsync("RemoveClientIDFromOpenIDConnectProvider", target, "ClientID=second");

        (await ExchangeAsync(token)).ShouldFail(BadToken, "audience");
        (await IamAsync("GetOpenIDConnectProvider", target))["ClientIDList"].ShouldBe("app");
        (await IamAsync("ListOpenIDConnectProviders"))["Arn"].ShouldBe(ProviderArn);
        (await Gateway.CallAsync(ann, "iam", "DeleteOpenIDConnectProvider", target)).ShouldFail(Denied);
        (await Gateway.CallAsync(Other, "iam", "DeleteOpenIDConnectProvider", target)).ShouldFail("404 NoSuchEntity");
        (await Gateway.CallAsync(Root, "iam", "CreateOpenIDConnectProvider", $"Url={Issuer.Url}"))
            .ShouldFail("409 EntityAlreadyExists");
    }
}
