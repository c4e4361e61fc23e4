using System.Security.Cryptography;
using Ambry.Identity.Oidc;
using Microsoft.AspNetCore.Http;

namespace Ambry.Integration.Tests.Sessions;

public sealed class IssuerKeysTests : WebIdentityWorld
{
    [Fact]
    public async Task A_new_key_is_fetched_but_unknown_ids_cause_one_fetch_per_pause()
    {
        using ECDsa next = TestIssuer.NewKey();
        (await TryAsync()).ShouldBe("200");
        Time.Advance(IssuerKeys.FetchPause);

        var guesses = Enumerable.Range(0, 20).Select(id => ExchangeAsync(Issuer.Sign(Claims(), $"{id}", next)));
        (await Task.WhenAll(guesses)).ShouldAllBe(reply => reply.Outcome == BadToken);
        Issuer.Fetches.ShouldBe(2);

        Issuer.Keys["next"] = next;
        Time.Advance(IssuerKeys.FetchPause);
        (await ExchangeAsync(Issuer.Sign(Claims(), "next"))).Succeeded();
        (await TryAsync(), Issuer.Fetches).ShouldBe(("200", 3));
    }

    [Fact]
    public async Task A_withdrawn_key_stops_working()
    {
        using ECDsa old = TestIssuer.NewKey();
        Issuer.Keys["old"] = old;
        (await ExchangeAsync(Issuer.Sign(Claims(), "old"))).Succeeded();

        Issuer.Keys.Remove("old");
        Time.Advance(IssuerKeys.FreshFor);

        (await ExchangeAsync(Issuer.Sign(Claims(), "old", old))).ShouldFail(BadToken, "signature");
    }

    [Fact]
    public async Task Known_keys_bridge_an_outage_for_a_limited_time()
    {
        (await TryAsync()).ShouldBe("200");
        Issuer.Override = http => http.Response.WriteAsync("down for maintenance");

        Time.Advance(IssuerKeys.FreshFor);
        (await TryAsync()).ShouldBe("200");
        Time.Advance(IssuerKeys.UsableFor);
        (await TryAsync()).ShouldBe(Unreachable);

        Issuer.Override = null;
        Time.Advance(IssuerKeys.FetchPause);
        (await TryAsync()).ShouldBe("200");
    }

    [Fact]
    public async Task Many_providers_cannot_end_each_others_pause()
    {
        Issuer.Override = http => http.Response.WriteAsync("<html>");
        string[] urls = [.. Enumerable.Range(0, IssuerKeys.IssuersMax + 1).Select(n => $"{Issuer.Origin}/{n}")];
        foreach (string url in urls)
        {
            await AddProviderAsync(url);
        }

        foreach (string url in (string[])[.. urls, .. urls])
        {
            (await ExchangeAsync(Issuer.Sign(Claims($"'iss':'{url}'")))).ShouldFail(Unreachable);
        }

        Logger.Texts.Count(text => text.Contains("malformed")).ShouldBe(IssuerKeys.IssuersMax);
    }

    [Fact]
    public async Task A_provider_that_never_responds_times_out()
    {
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Issuer.Override = _ => arrived.TrySetResult() ? released.Task : Task.CompletedTask;
        Task<string> outcome = TryAsync();
        await arrived.Task;

        Time.Advance(IssuerDocuments.TimeLimit);

        (await outcome).ShouldBe(Unreachable);
        released.SetResult();
    }

    [Fact]
    public async Task A_listed_provider_cannot_lead_the_gateway_to_another_private_server()
    {
        await using var inner = new TestIssuer();
        await inner.StartAsync();
        string secure = inner.Origin.Replace("http:", "https:");
        (RequestDelegate Answer, string Logged)[] cases =
        [
            (http => Discover(http, Issuer.Url, $"{inner.Origin}/keys"), "not HTTPS"),
            (http => Discover(http, Issuer.Url, $"{secure}/keys"), "no public address"),
            (http => Task.Run(() => http.Response.Redirect($"{inner.Origin}/keys")), "status 302"),
            (http => Discover(http, inner.Url, $"{Issuer.Origin}/keys"), "another issuer"),
            (http => Discover(http, Issuer.Url, $"{Issuer.Origin}/keys"), "1 to 100 keys"),
            (http => http.Response.WriteAsync("<html>"), "malformed"),
            (http => http.Response.WriteAsJsonAsync(
                new { issuer = Issuer.Url, jwks_uri = Issuer.Url, keys = new object?[1] }), "key set"),
            (http => http.Response.WriteAsync(new string(' ', IssuerDocuments.BytesMax + 1)), "buffer size"),
        ];
        foreach ((RequestDelegate answer, string logged) in cases)
        {
            Issuer.Override = answer;
            Time.Advance(IssuerKeys.FetchPause);

            (await TryAsync()).ShouldBe(Unreachable, logged);
            Logger.Lines.Last(line => line.ToString().Contains("OIDC")).ToString().ShouldContain(logged);
        }

        inner.Connections.ShouldBe(0);

        static Task Discover(HttpContext http, string issuer, string keys) =>
            http.Response.WriteAsJsonAsync(new { issuer, jwks_uri = keys });
    }

    [Fact]
    public async Task An_account_cannot_make_the_gateway_connect_to_an_unlisted_private_server()
    {
        await using var inner = new TestIssuer();
        await inner.StartAsync();
        int port = new Uri(inner.Origin).Port;

        foreach (string host in (string[])["127.0.0.1", "localhost", "2130706433", "[::ffff:127.0.0.1]"])
        {
            await AddProviderAsync($"https://{host}:{port}");
            (await ExchangeAsync(Issuer.Sign(Claims($"'iss':'https://{host}:{port}'")))).ShouldFail(Unreachable);
        }

        (await Gateway.CallAsync(Root, "iam", "CreateOpenIDConnectProvider", $"Url={inner.Url}"))
            .ShouldFail("400 InvalidInput", "oidc.privateOrigins");
        (await ExchangeAsync(Issuer.Sign(Claims($"'iss':'{inner.Url}'")))).ShouldFail(BadToken);
        inner.Connections.ShouldBe(0);
    }

    private async Task<string> TryAsync() => (await ExchangeAsync(Issuer.Sign(Claims()))).Outcome;
}
