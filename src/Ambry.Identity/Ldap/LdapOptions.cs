using Ambry.Identity.External;

namespace Ambry.Identity.Ldap;

/// <summary>The directory as configured, which may be unusable. Immutable; the password is never printed.</summary>
internal sealed record LdapOptions() : ExternalProvider(ExternalIdentity.Ldap)
{
    /// <summary>Each is HOST or HOST:PORT.</summary>
    public IReadOnlyList<string> Servers { get; init; } = [];

    /// <summary>Whether the servers are the names of SRV records.</summary>
    public bool UsesSrv { get; init; }

    public LdapTransport Transport { get; init; }

    public bool SkipsVerification { get; init; }

    public string? BindDn { get; init; }

    public string? BindPassword { get; init; }

    public string? BindPasswordFile { get; init; }

    public IReadOnlyList<string> UserBases { get; init; } = [];

    public string UserFilter { get; init; } = "";

    public IReadOnlyList<string> GroupBases { get; init; } = [];

    public string? GroupFilter { get; init; }

    public TimeSpan CheckInterval { get; init; } = TimeSpan.FromMinutes(5);

    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Why the options are unusable; null if they are complete.</summary>
    public string? Fault { get; init; }

    /// <summary>Null if the text is no address.</summary>
    public (string Host, int Port)? TryParseServer(string text) =>
        Uri.TryCreate($"tcp://{text}", UriKind.Absolute, out Uri? url)
        && url is { PathAndQuery: "/", UserInfo: "", Fragment: "", Host: not "" }
            ? (url.IdnHost, url.Port >= 0 ? url.Port : Transport == LdapTransport.Tls ? 636 : 389)
            : null;

    public override string ToString() => nameof(LdapOptions);
}

internal enum LdapTransport
{
    Tls,
    Plain,
    StartTls,
}
