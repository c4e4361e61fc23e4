using Ambry.Configuration;
using Ambry.Host;
using Ambry.Host.Serving;
using Ambry.Identity.Ldap;

namespace Ambry.Integration.Tests.Sessions;

/// <summary>Names, filters and settings. The compat suite ldap has a real directory.</summary>
public sealed class LdapTextTests
{
    [Theory]
    [InlineData(" CN = Ann Lee , OU=People ", "cn=Ann Lee,ou=People")]
    [InlineData(@"cn=Doe\2C Jane,o=a", @"cn=Doe\, Jane,o=a")]
    [InlineData(@"cn=J\C3\BCrgen\3D", "cn=Jürgen=")]
    [InlineData(@"uid=b+CN=a\+,o=a", @"cn=a\++uid=b,o=a")]
    [InlineData(@"cn=\20a\ ,o=\5C2C\00", @"cn=\ a\ ,o=\\2C\00")]
    [InlineData("ann", null)]
    [InlineData("", null)]
    [InlineData("cn=a,", null)]
    [InlineData(@"cn=a\", null)]
    [InlineData(@"cn=\ff", null)]
    [InlineData("cn=a\0,o=a", null)]
    public void A_name_has_one_form(string text, string? expected)
    {
        DistinguishedNames.TryNormalize(text).ShouldBe(expected);
        DistinguishedNames.TryNormalize(expected ?? "").ShouldBe(expected);
    }

    [Theory]
    [InlineData("uid=a, OU=People,o=A", true)]
    [InlineData(@"uid=a\,ou=people,o=a", false)]
    [InlineData("uid=a,xou=people,o=a", false)]
    [InlineData("o=a", false)]
    public void A_base_holds_whole_components(string name, bool isWithin) =>
        DistinguishedNames.IsWithin(name, "ou=people,o=a").ShouldBe(isWithin);

    [Fact]
    public void A_name_stays_text_in_a_filter() =>
        LdapFilters.Fill("(|(a=%s)(b=%d))", "*)(%d\0", @"%s\ü").ShouldBe(@"(|(a=\2a\29\28\25d\00)(b=\25s\5c\c3\bc))");

    [Fact]
    public void The_filter_for_anybody_keeps_the_other_conditions() =>
        LdapFilters.ForAnybody("(&(o=a)(|(uid:caseExactMatch:=%s)(mail=%s@a)(cn=%s*)))")
            .ShouldBe("(&(o=a)(|(uid=*)(mail=*@a)(cn=*)))");

    [Theory]
    [InlineData("SERVER_ADDR", "ldaps://dc.invalid", "SERVER_ADDR must be HOST")]
    [InlineData("USER_DN_SEARCH_BASE_DN", "people", "BASE_DN must be a DN")]
    [InlineData("USER_DN_SEARCH_FILTER", "(uid=ann)", "FILTER must be a filter")]
    [InlineData("GROUP_SEARCH_BASE_DN", "o=a", "MINIO_IDENTITY_LDAP_GROUP_SEARCH_FILTER must be")]
    [InlineData("SERVER_INSECURE", "of", "off applies")]
    public async Task A_wrong_variable_only_warns(string name, string value, string warning)
    {
        (LdapOptions? options, string[] warnings) = await ReadAsync(name, value);

        warnings.ShouldHaveSingleItem().ShouldContain(warning);
        options!.Transport.ShouldBe(LdapTransport.Tls);
    }

    [Fact]
    public async Task Variables_turn_the_directory_off_or_name_its_records()
    {
        (LdapOptions? off, string[] warnings) = await ReadAsync("ENABLE", "off");
        (LdapOptions? found, _) = await ReadAsync("SRV_RECORD_NAME", "ldaps");

        (off, warnings.Length).ShouldBe((null, 0));
        (found!.Servers.Single(), found.UsesSrv, found.Fault).ShouldBe(("_ldaps._tcp.dc.invalid", true, null));
    }

    private static async Task<(LdapOptions? Options, string[] Warnings)> ReadAsync(string name, string value)
    {
        var variables = new Dictionary<string, string>
        {
            ["MINIO_IDENTITY_LDAP_SERVER_ADDR"] = "dc.invalid",
            ["MINIO_IDENTITY_LDAP_USER_DN_SEARCH_BASE_DN"] = "o=a",
            ["MINIO_IDENTITY_LDAP_USER_DN_SEARCH_FILTER"] = "(uid=%s)",
            [$"MINIO_IDENTITY_LDAP_{name}"] = value,
        };
        var (parsed, _) = CommandLine.Parse(["server", "/no/store"]);
        SettingsReader settings = await ServerStart.ReadAsync(ServerMode.Minio, parsed, variables, default);
        return (
            ServerOptionsReader.Read(settings).Require().Identity.Providers.OfType<LdapOptions>().SingleOrDefault(),
            [.. settings.Warnings.Where(line => line.Contains("LDAP", StringComparison.Ordinal))]);
    }
}
