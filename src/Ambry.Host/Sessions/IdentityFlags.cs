using System.CommandLine;
using Ambry.Configuration;
using Ambry.Network;

namespace Ambry.Host.Sessions;

/// <summary>The flags of `ambry dev` for <see cref="IdentitySettings"/>.</summary>
internal static class IdentityFlags
{
    public static readonly Option<ListenAddress?> Listen = new(DevFlags.NameOf(IdentitySettings.ListenKey))
    {
        Description = "An additional listener for IAM and STS only; it uses the certificate of the S3 listener.",
        HelpName = "HOST:PORT",
        CustomParser = result =>
        {
            if (!ListenAddress.TryParse(result.Tokens[0].Value, out ListenAddress? address, out string? fault))
            {
                result.AddError($"{DevFlags.NameOf(IdentitySettings.ListenKey)}: {fault}");
            }

            return address;
        },
    };

    public static readonly Option<string[]> PrivateOrigin = new(DevFlags.NameOf(IdentitySettings.PrivateOriginsKey))
    {
        Description = "An OIDC provider that may have a private address or use plain HTTP; may be repeated.",
        HelpName = "ORIGIN",
        CustomParser = result =>
        {
            string[] origins = [.. result.Tokens.Select(text => text.Value)];
            if (!origins.All(OutboundGuard.IsOrigin))
            {
                SettingsKey key = IdentitySettings.PrivateOriginsKey;
                result.AddError($"{DevFlags.NameOf(key)} takes {key.Range}");
            }

            return origins;
        },
    };

    public static readonly Option<FileInfo?> AccessFile = new(DevFlags.NameOf(IdentitySettings.AccessFileKey))
    {
        Description = IdentitySettings.AccessFileKey.Meaning,
        HelpName = "FILE",
    };

    public static IdentitySettings Read(ParseResult parsed, TlsFiles? s3Tls) => new()
    {
        Listen = parsed.GetValue(Listen) is { } listen ? listen with { IsSecure = s3Tls is not null } : null,
        Tls = s3Tls,
        PrivateOrigins = parsed.GetValue(PrivateOrigin) ?? [],
        AccessFile = parsed.GetValue(AccessFile)?.FullName,
    };
}
