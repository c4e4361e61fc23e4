using Ambry.Identity.Ldap;

namespace Ambry.Configuration;

/// <summary>Translates MINIO_IDENTITY_LDAP_* into keys. No value stops the start. Used once.</summary>
internal sealed class MinioLdapVariables(SettingsReader settings, MinioVariables variables)
{
    private const string Prefix = "MINIO_IDENTITY_LDAP_";

    private static readonly (string Name, SettingsKey<string> Key)[] Texts =
    [
        ("LOOKUP_BIND_DN", LdapSettings.BindDnKey),
        ("LOOKUP_BIND_PASSWORD", LdapSettings.BindPasswordKey),
        ("LOOKUP_BIND_PASSWORD_FILE", LdapSettings.BindPasswordFileKey),
        ("USER_DN_SEARCH_BASE_DN", LdapSettings.UserBaseKey),
        ("USER_DN_SEARCH_FILTER", LdapSettings.UserFilterKey),
        ("GROUP_SEARCH_BASE_DN", LdapSettings.GroupBaseKey),
        ("GROUP_SEARCH_FILTER", LdapSettings.GroupFilterKey),
    ];

    private readonly bool _isOff = variables.Find(Prefix + "ENABLE") is { } text && UnsupportedVariables.IsOff(text);

    /// <summary>The variable that would set a key; null unless these variables configure the directory.</summary>
    public static string? FindName(SettingsReader reader, SettingsKey key) =>
        reader.OriginOf("ldap")?.Name.StartsWith(Prefix, StringComparison.Ordinal) == true
            ? Prefix + (Array.Find(Texts, text => text.Key == key).Name ?? "SERVER_ADDR")
            : null;

    public void Read()
    {
        Find("COMMENT");
        foreach ((string name, SettingsKey<string> key) in Texts)
        {
            Set(key, name, Find(name));
        }

        string? service = Find("SRV_RECORD_NAME");
        string start = service is "ldap" or "ldaps" ? $"_{service}._tcp." : "";
        Set(LdapSettings.ServersKey, "SERVER_ADDR", Find("SERVER_ADDR") is { } address ? [start + address] : null);
        if (start.Length > 0 || IsOn("SRV_RECORD_NAME"))
        {
            Set(LdapSettings.SrvKey, "SRV_RECORD_NAME", true);
        }

        // The first value of a key applies: with both switches, MinIO uses StartTLS too.
        Switch(LdapSettings.TransportKey, "SERVER_STARTTLS", LdapTransport.StartTls);
        Switch(LdapSettings.TransportKey, "SERVER_INSECURE", LdapTransport.Plain);
        Switch(LdapSettings.SkipVerifyKey, "TLS_SKIP_VERIFY", true);
    }

    private string? Find(string name) => variables.Find(Prefix + name) is { } value && !_isOff ? value : null;

    /// <summary>An unknown word must not remove a protection.</summary>
    private bool IsOn(string name)
    {
        string value = Find(name)?.Split('#')[0].Trim().Trim('"', '\'').ToLowerInvariant() ?? "off";
        bool isOn = value is "on" or "true" or "t" or "yes" or "1" or "enabled";
        if (!isOn && !UnsupportedVariables.IsOff(value))
        {
            isOn = name == "SERVER_STARTTLS";
            settings.Warnings.Add($"{Prefix}{name} is not on or off: {(isOn ? "on" : "off")} applies.");
        }

        return isOn;
    }

    private void Switch<T>(SettingsKey<T> key, string name, T value)
        where T : struct
    {
        if (IsOn(name))
        {
            Set(key, name, value);
        }
    }

    private void Set<T>(SettingsKey<T> key, string name, T? value)
        where T : notnull
    {
        if (value is not null)
        {
            settings.Set(key, value, SettingsOrigin.Variable(Prefix + name));
        }
    }
}
