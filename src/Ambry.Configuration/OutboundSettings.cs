using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Ambry.Network;

namespace Ambry.Configuration;

/// <summary>The configuration keys of the connections to servers outside the store.</summary>
internal static class OutboundSettings
{
    public static readonly SettingsKey<string> ProxyKey = SettingsKeys.Text(
        "outbound.proxy",
        null,
        "an http, https or socks5 URL, or `off`",
        "The proxy for imports, targets, OIDC and Vault. By default `HTTPS_PROXY` and `HTTP_PROXY` name it.") with
    {
        IsSecret = true,
    };

    public static readonly SettingsKey<IReadOnlyList<string>> NoProxyKey = SettingsKeys.TextList(
        "outbound.noProxy",
        "domains, addresses or CIDR ranges",
        "The servers that are reached without the proxy, beside those in `NO_PROXY`.");

    public static readonly SettingsKey<IReadOnlyList<string>> AuthoritiesKey = SettingsKeys.TextList(
        "outbound.authorities",
        "PEM files, or folders of them",
        "The authorities that outgoing connections trust beside the system's. In MinIO's place, `certs/CAs`.");

    public static OutboundNetwork Read(SettingsReader settings) => new()
    {
        Proxy = ReadProxy(settings),
        Authorities =
            [.. settings.Get(AuthoritiesKey)!.SelectMany(at => Load(settings, settings.ToPath(AuthoritiesKey, at)!))],
    };

    private static OutboundProxy? ReadProxy(SettingsReader settings)
    {
        string[] exceptions = [.. settings.Get(NoProxyKey)!, .. Find("NO_PROXY")?.Split(',') ?? []];
        if (settings.Get(ProxyKey) is not { } text)
        {
            (Uri? plain, Uri? secure) = (FindUrl("HTTP_PROXY"), FindUrl("HTTPS_PROXY"));
            return (plain ?? secure) is null ? null : new OutboundProxy(plain, secure, exceptions);
        }

        Uri? url = OutboundProxy.ParseUrl(text);
        if (url is null)
        {
            settings.AddFault(ProxyKey.Name, $"must be {ProxyKey.Range}");
        }

        return UnsupportedVariables.IsOff(text) ? null : new OutboundProxy(url, url, exceptions) { IsRequired = true };

        string? Find(string name) => new[] { name, name.ToLowerInvariant() }
            .Select(one => settings.Get(ModeSettings.Variables)?.Invoke(one)?.Trim())
            .FirstOrDefault(value => !string.IsNullOrEmpty(value));

        Uri? FindUrl(string name)
        {
            Uri? found = Find(name) is { } value ? OutboundProxy.ParseUrl(value) : null;
            if (found is null && Find(name) is not null)
            {
                settings.Warnings.Add($"{name} has no effect: it must be an http, https or socks5 URL.");
            }

            return found;
        }
    }

    /// <summary>A folder may hold other files too, so only a path that the operator has given must be valid.</summary>
    private static X509Certificate2Collection Load(SettingsReader settings, string path, bool isInFolder = false)
    {
        X509Certificate2Collection found = [];
        string fault = "it holds no PEM certificate";
        try
        {
            if (Directory.Exists(path))
            {
                return [.. Directory.GetFiles(path).Order().SelectMany(file => Load(settings, file, isInFolder: true))];
            }

            found.ImportFromPemFile(path);
        }
        catch (Exception cause) when (cause is CryptographicException or IOException or UnauthorizedAccessException)
        {
            fault = cause.Message.TrimEnd('.');
        }

        if (found.Count == 0 && !isInFolder && settings.IsGiven(AuthoritiesKey.Name))
        {
            settings.AddFault(AuthoritiesKey.Name, $"{path}: {fault}");
        }
        else if (found.Count == 0 && path != settings.GetPath(S3Settings.Certificate))
        {
            settings.Warnings.Add($"{path} has no effect: {fault}.");
        }

        return found;
    }
}
