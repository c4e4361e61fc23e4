namespace Ambry.Configuration;

/// <summary>The configuration of server-side encryption, and its keys. Immutable.</summary>
internal sealed record EncryptionSettings
{
    public static readonly SettingsKey<IReadOnlyList<string>> RingCommandKey = SettingsKeys.TextList(
        "keyRingCommand",
        "a program and its arguments",
        "Prints the key ring, in place of `keyRing`. Runs once at the start, without a shell, for at most 30 seconds.");

    public static readonly SettingsKey<string> VaultKey = SettingsKeys.Text(
        "vault.address",
        null,
        "https://HOST:PORT[/v1/MOUNT]; http only on the loopback",
        "The Vault server for SSE-KMS. The path names the transit engine, /v1/transit by default.");

    public static readonly SettingsKey<string> VaultTokenKey = SettingsKeys.Text(
        "vault.tokenFile", null, "a file", "The file with the Vault token; reloaded within seconds of a change.");

    /// <summary>Empty for none.</summary>
    public IReadOnlyList<string> RingCommand { get; init; } = [];

    /// <summary>Null without Vault.</summary>
    public Uri? VaultEngine { get; init; }

    public string? VaultTokenFile { get; init; }

    public static EncryptionSettings Read(SettingsReader settings)
    {
        string? address = settings.HasPair(VaultKey, VaultTokenKey) ? settings.Get(VaultKey) : null;
        if (address is not null && ParseEngine(address) is null)
        {
            settings.AddFault(VaultKey.Name, $"must be {VaultKey.Range}");
        }

        if (settings.Get(RingCommandKey)!.Count > 0 && settings.Has(ServerSettings.KeyRing.Name))
        {
            settings.AddFault(RingCommandKey.Name, $"cannot be combined with {ServerSettings.KeyRing.Name}");
        }

        return new EncryptionSettings
        {
            RingCommand = settings.Get(RingCommandKey)!,
            VaultEngine = ParseEngine(address),
            VaultTokenFile = settings.GetPath(VaultTokenKey),
        };
    }

    /// <summary>Null for an invalid address, or one that would expose data keys to the network.</summary>
    public static Uri? ParseEngine(string? address) =>
        Uri.TryCreate(address, UriKind.Absolute, out Uri? url)
        && url is { UserInfo: "", Query: "" } and ({ Scheme: "https" } or { Scheme: "http", IsLoopback: true })
            ? new Uri(url.AbsoluteUri.TrimEnd('/') + (url.AbsolutePath == "/" ? "/v1/transit/" : "/"))
            : null;
}
