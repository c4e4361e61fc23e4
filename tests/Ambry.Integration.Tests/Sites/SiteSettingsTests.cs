using System.Text.Json;
using Ambry.Configuration;
using Ambry.Host.Dev;

namespace Ambry.Integration.Tests.Sites;

public sealed class SiteSettingsTests
{
    [Theory]
    [InlineData("east.example.net:9100", "*")]
    [InlineData("localhost:9100", "localhost")]
    [InlineData("[::1]:9100", "[::1]")]
    public void The_listener_is_published_as_it_was_given(string text, string host)
    {
        SiteSettings.ListenKey.Parse(JsonSerializer.SerializeToElement(text), out var address, out _).ShouldBeTrue();

        var site = DevDefaults.For("unused", settings => settings.SetDefault(SiteSettings.ListenKey, address!)).Site;

        (site.Listen!.Host, site.Address).ShouldBe((host, text));
    }

    [Theory]
    [InlineData("10.0.0.300:9100")]
    [InlineData("east.example.net")]
    [InlineData("https://east.example.net:9100")]
    public void A_mistyped_listener_is_refused(string text) =>
        SiteSettings.ListenKey.Parse(JsonSerializer.SerializeToElement(text), out _, out _).ShouldBeFalse();
}
