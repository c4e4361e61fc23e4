using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Backup.Restore;
using Ambry.Gateway.Encryption;
using Ambry.Identity.Kms;
using Ambry.Identity.Secrets;
using Ambry.Import.Setup;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Backup.Settings;

/// <summary>
/// All that a manifest holds beside the objects. Its secrets are in plaintext, so it exists only in memory and in
/// encrypted files. Layout: docs/formats.md, "Saved state". Immutable; never printed.
/// </summary>
/// <param name="Buckets">In ordinal order of their names.</param>
/// <param name="Settings">The store's, in the form of <see cref="PortableSecrets"/>.</param>
/// <param name="OwnerQuotas">By the owner's canonical id.</param>
/// <param name="Gaps">One line for each thing that is not saved whole. Any makes the backup incomplete.</param>
internal sealed record SavedState(
    IReadOnlyList<SavedBucket> Buckets,
    IReadOnlyDictionary<string, byte[]> Settings,
    IReadOnlyDictionary<string, Quota> OwnerQuotas,
    IReadOnlyList<string> Gaps)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    /// <summary>The text of a key ring file; null if the store had none.</summary>
    public string? KeyRing { get; init; }

    public RootKeys? Root { get; init; }

    /// <param name="buckets">With all their settings, also the long ones.</param>
    /// <param name="settings">All of the store's; the local ones are dropped as they pass.</param>
    /// <param name="quotas">From <see cref="IQuotas.ReadAsync"/>.</param>
    public static SavedState Collect(
        IEnumerable<BucketRecord> buckets,
        IEnumerable<Setting> settings,
        UsageReport? quotas,
        SecretSeal seal,
        RootKeys? root)
    {
        List<string> gaps = [];
        var saved = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (Setting setting in settings.Where(one => IsSaved(one.Name)))
        {
            saved[setting.Name] = PortableSecrets.Export(setting.Name, setting.Value, seal);
            if (!PortableSecrets.IsOpen(setting.Name, saved[setting.Name]))
            {
                gaps.Add($"the key ring does not open the secret of {setting.Name}");
            }

            if (SettingTable.FindOfStore(setting.Name).Use == SettingUse.Undeclared)
            {
                gaps.Add($"this release does not know the setting {setting.Name}");
            }
        }

        if (seal.Ring is { } ring)
        {
            AddDefaultKey(saved, ring);
        }

        var limits = (quotas?.Buckets ?? []).ToDictionary(line => line.Bucket!, line => line.Quota);
        SavedBucket[] all =
        [
            .. buckets.OrderBy(bucket => bucket.Name, StringComparer.Ordinal)
                .Select(bucket => Collect(bucket, limits.GetValueOrDefault(bucket.Name), gaps)),
        ];
        var owners = (quotas?.Owners ?? []).Where(line => line.Quota != default)
            .ToDictionary(line => line.Owner, line => line.Quota);
        return new SavedState(all, saved, owners, gaps) { KeyRing = seal.Ring?.Export(), Root = root };
    }

    /// <summary>Whether a backup needs a setting of the store.</summary>
    public static bool IsSaved(string setting) => SettingTable.FindOfStore(setting).Use != SettingUse.Local;

    /// <exception cref="InvalidDataException">The value is no saved state.</exception>
    public static SavedState FromJson(JsonElement json)
    {
        try
        {
            return json.Deserialize<SavedState>(Json) is { } state && state.IsWhole()
                ? state
                : throw new JsonException("a value is missing");
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            throw new InvalidDataException("The buckets and settings of the backup do not decode.", fault);
        }
    }

    public JsonElement ToJson() => JsonSerializer.SerializeToElement(this, Json);

    public SavedBucket? FindBucket(string name) => Buckets.FirstOrDefault(bucket => bucket.Name == name);

    /// <summary>Null if the backup lacks the key.</summary>
    public KmsKey? FindMasterKey(string name) =>
        Settings.TryGetValue(KmsKey.Prefix + name, out byte[]? value) ? PortableSecrets.TryParseKey(value) : null;

    /// <summary>
    /// Opens the key of a version's content, also under a master key that was disabled. Returns null for a key that is
    /// the customer's or in Vault, or that the backup lacks.
    /// </summary>
    public byte[]? TryOpenDataKey(Envelope envelope)
    {
        if (envelope is not { Kind: not EncryptionKind.Customer, WrappedKey.Length: >= KeyVersion.IdBytes })
        {
            return null;
        }

        string id = Convert.ToHexStringLower(envelope.WrappedKey, 0, KeyVersion.IdBytes);
        return FindMasterKey(envelope.KeyName)?.FindVersion(id) is { } version
            && PortableSecrets.MaterialOf(version) is { } material
            ? TryUnwrap(material, envelope)
            : null;
    }

    /// <summary>Null unless the envelope's data key was wrapped with this version of a local master key.</summary>
    public static byte[]? TryUnwrap(byte[] material, Envelope envelope) =>
        KeyWrap.TryUnwrap(material, envelope.WrappedKey.AsSpan(KeyVersion.IdBytes), envelope.EncodeHeader());

    public override string ToString() => $"{nameof(SavedState)} of {Buckets.Count} buckets";

    private static SavedBucket Collect(BucketRecord bucket, Quota quota, List<string> gaps)
    {
        gaps.AddRange(bucket.Documents.Keys.Select(name => $"{bucket.Name}: its setting {name} was not read"));
        gaps.AddRange(
            from name in bucket.Settings.Keys
            where SettingTable.FindOfBucket(name) == SettingUse.Undeclared
            select $"{bucket.Name}: this release does not know its setting {name}");
        if (bucket.HasSetting(BucketSettingNames.Fallback))
        {
            gaps.Add($"{bucket.Name}: it falls back to the source of an import, which may have further objects");
        }
        else if (BucketSetup.ImportOf(bucket) == BackupRestores.Name)
        {
            gaps.Add($"{bucket.Name}: its restore is not finished, so it may lack objects and rules");
        }

        var settings = bucket.Settings.Where(one => SettingTable.FindOfBucket(one.Key) != SettingUse.Local)
            .ToDictionary(one => one.Key, one => one.Value.ToArray());
        return new SavedBucket(
            bucket.Id.Value, bucket.Name, bucket.CreatedAt, bucket.Creator, bucket.Region, settings, quota);
    }

    /// <summary>The ring alone opens SSE-S3 objects, so a version that objects use may be in no setting.</summary>
    private static void AddDefaultKey(SortedDictionary<string, byte[]> saved, KeyRing ring)
    {
        var versions = ring.Ids.Order(StringComparer.Ordinal)
            .Select(id => PortableSecrets.ToPlain(id, KmsKeyStore.DeriveDefault(ring, id)));
        byte[] derived = PortableSecrets.ToJson(
            new KmsKey(IKeyService.DefaultKey, DateTimeOffset.UnixEpoch, [.. versions]));
        const string Name = KmsKey.Prefix + IKeyService.DefaultKey;
        saved[Name] = saved.TryGetValue(Name, out byte[]? stored) ? PortableSecrets.JoinKeys(stored, derived) : derived;
    }

    /// <summary>The serializer lets null through as an item of a list.</summary>
    private bool IsWhole() =>
        Buckets.All(bucket => bucket is not null && bucket.Settings.Values.All(value => value is not null))
        && Settings.Values.All(value => value is not null) && Gaps.All(line => line is not null);
}

/// <summary>The root account's keys. A restore does not install them.</summary>
internal sealed record RootKeys(string AccessKey, string SecretKey)
{
    public override string ToString() => $"{nameof(RootKeys)} {AccessKey}";
}
