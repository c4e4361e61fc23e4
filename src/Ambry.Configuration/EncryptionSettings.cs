namespace Ambry.Configuration;

/// <summary>The configuration of server-side encryption, and its keys. Immutable.</summary>
internal sealed record EncryptionSettings
{
    public static readonly SettingsKey<IReadOnlyList<string>> RingCommandKey = SettingsKeys.TextList(
        "keyRingCommand",
        "a program and its arguments",
        "Prints the key ring, in place of `keyRing`. Runs once at the start, without a shell, for at most 30 seconds.");

    public static readonly SettingsKey<bool> WithoutTlsKey = SettingsKeys.Switch(
        "s3.customerKeysWithoutTls", false, "Accept SSE-C keys over plain HTTP, where the network can read them.");

    public static readonly SettingsKey<string> VaultKey = SettingsKeys.Text(
        "vault.address",
        null,
        "https://HOST:PORT[/v1/MOUNT]; http only on the loopback",
        "The Vault server for SSE-KMS. The path names the transit engine, /v1/transit by default.");

    public static readonly SettingsKey<string> VaultTokenKey = SettingsKeys.Text(
        "vault.tokenFile", null, "a file", "The file with the Vault token; reloaded within seconds of a change.");

    public static readonly IReadOnlyList<SettingsKey> Keys = [RingCommandKey, WithoutTlsKey, VaultKey, VaultTokenKey];

    /// <summary>Empty for none.</summary>
    public IReadOnlyList<string> RingCommand { get; init; } = [];

    public bool AllowsCustomerKeysWithoutTls { get; init; }

    /// <summary>Null without Vault.</summary>
    public Uri? VaultEngine { get; init; }

    public string? VaultTokenFile { get; init; }

    /// <param name="folder">The base of relative paths.</param>
    public static EncryptionSettings Read(SettingsReader file, string folder)
    {
        const string why = "vault needs address and tokenFile";
        string? address = file.Has("vault") ? file.Require(VaultKey, why) : null;
        string? tokenFile = file.Has("vault") ? file.Require(VaultTokenKey, why) : null;
        if (address is not null && ParseEngine(address) is null)
        {
            file.AddFault(VaultKey.Name, $"must be {VaultKey.Range}");
        }

        if (file.Get(RingCommandKey)!.Count > 0 && file.Has(ServerSettings.KeyRing.Name))
        {
            file.AddFault(RingCommandKey.Name, $"cannot be combined with {ServerSettings.KeyRing.Name}");
        }

        return new EncryptionSettings
        {
            RingCommand = file.Get(RingCommandKey)!,
            AllowsCustomerKeysWithoutTls = file.Get(WithoutTlsKey),
            VaultEngine = ParseEngine(address),
            VaultTokenFile = tokenFile is null ? null : Path.GetFullPath(tokenFile, folder),
        };
    }

    /// <summary>Null for an invalid address, or one that would expose data keys to the network.</summary>
    public static Uri? ParseEngine(string? address) =>
        Uri.TryCreate(address, UriKind.Absolute, out Uri? url)
        && url is { UserInfo: "", Query: "" } and ({ Scheme: "https" } or { Scheme: "http", IsLoopback: true })
            ? new Uri(url.AbsoluteUri.TrimEnd('/') + (url.AbsolutePath == "/" ? "/v1/transit/" : "/"))
            : null;
}
