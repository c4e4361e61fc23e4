using System.Net;
using Ambry.Network;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Network;

/// <summary>The guard only classifies these addresses. Connections go only to the test's own listener.</summary>
public sealed class OutboundGuardTests
{
    private static readonly OutboundGuard Guard = new(["http://Listed.test:8080/"], "the.list");

    [Theory]
    [InlineData(false, "0.0.0.0 10.1.2.3 100.64.0.1 127.0.0.2 169.254.1.1 172.31.0.1 192.168.0.1 224.0.0.1")]
    [InlineData(false, ":: ::1 ::ffff:10.0.0.1 64:ff9b::a00:1 2002:a00:1:: fd00::1 fe80::1 ff02::1")]
    [InlineData(true, "11.0.0.1 172.32.0.1 ::ffff:11.0.0.1 2600::1")]
    public void Only_public_addresses_pass(bool passes, string addresses) => addresses.Split(' ')
        .ShouldAllBe(address => Guard.Allows(new Uri("https://provider.test"), IPAddress.Parse(address)) == passes);

    [Theory]
    [InlineData(true, "http://listed.test:8080/realm")]
    [InlineData(false, "http://listed.test:8081/realm")]
    [InlineData(false, "https://listed.test:8080/realm")]
    [InlineData(false, "http://listed.test:8080@other.test/")]
    public void A_listed_origin_is_one_scheme_host_and_port(bool passes, string url) =>
        Guard.Allows(new Uri(url), IPAddress.Loopback).ShouldBe(passes);

    [Fact]
    public void A_public_address_needs_https() =>
        Guard.Allows(new Uri("http://provider.test"), IPAddress.Parse("11.0.0.1")).ShouldBeFalse();

    [Fact]
    public async Task A_handler_reaches_a_private_server_only_if_it_is_listed_and_follows_no_redirect()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        await using var server = builder.Build();
        int requests = 0;
        server.Run(context =>
        {
            requests++;
            context.Response.Redirect("/again");
            return Task.CompletedTask;
        });
        await server.StartAsync();
        var url = new Uri(server.Urls.Single());
        using var listed = ClientOf(new OutboundGuard([$"{url}a/path"], "the.list"));
        using var unlisted = ClientOf(Guard);

        var refusal = await Should.ThrowAsync<HttpRequestException>(unlisted.GetAsync($"https://{url.Authority}"));
        await Should.ThrowAsync<HttpRequestException>(unlisted.GetAsync(url));
        using var response = await listed.GetAsync(url);

        refusal.GetBaseException().Message.ShouldBe("127.0.0.1 has no public address, and the.list does not list it");
        (response.StatusCode, requests).ShouldBe((HttpStatusCode.Redirect, 1));
    }

    private static HttpClient ClientOf(OutboundGuard guard) =>
        new(OutboundConnections.CreateHandler(guard, NetworkKit.Patience));
}
