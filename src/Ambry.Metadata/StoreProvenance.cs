using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Metadata.State;

namespace Ambry.Metadata;

/// <summary>
/// Records the generations whose keys this store may have lost, so that no automatic scan deletes their blobs. A
/// restored or new store needs no entry: its <see cref="MetadataIdentity"/> lacks the earlier generations. Layout:
/// docs/formats.md, "Metadata: background work". Immutable.
/// </summary>
/// <param name="MarkedAt">The time of the last event that may have lost keys.</param>
/// <param name="Withheld">The generations that the store knew then.</param>
/// <param name="RebuildVersion">The version of the rebuild mark then; 0 without one.</param>
public sealed record StoreProvenance(DateTimeOffset MarkedAt, IReadOnlyList<Guid> Withheld, ulong RebuildVersion)
{
    /// <summary>The setting that lists the automatic backups that this store may delete.</summary>
    public const string BackupsSetting = "mapping/backups";

    private const string SettingName = "mapping/provenance";

    /// <summary>
    /// Marks a store that was rolled back or lost a part of its state. Every existing blob and automatic backup then
    /// stays until an operator deletes it. Call it before the process writes a blob. Durable on return.
    /// </summary>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    public static async ValueTask MarkAsync(ISystemSettings settings, DateTimeOffset now, CancellationToken token)
    {
        Require((await settings.DeleteAsync(BackupsSetting, expectedVersion: null, token)).Error);
        var known = await FindIdsAsync(settings, token);
        var mark = new StoreProvenance(now, known?.Ids ?? [], await FindRebuildVersionAsync(settings, token));
        Require((await settings.PutAsync(SettingName, mark.ToBytes(), expectedVersion: null, token)).Error);
    }

    /// <summary>
    /// Returns the mark. Writes it first for a store that was rebuilt since, and for a store without one, which an
    /// earlier release may have rolled back.
    /// </summary>
    /// <exception cref="IOException">The system shard is unavailable, or another process wrote the mark.</exception>
    public static async ValueTask<StoreProvenance> ReadAsync(
        IMetadataStore store, DateTimeOffset now, CancellationToken token)
    {
        var stored = await store.Settings.FindAsync(SettingName, token);
        ulong rebuild = await FindRebuildVersionAsync(store.Settings, token);
        if (TryParse(stored) is { } mark && mark.RebuildVersion == rebuild)
        {
            return mark;
        }

        IReadOnlyList<Guid> withheld = (await FindIdsAsync(store.Settings, token))?.Ids ?? [];
        if (stored is null && rebuild == 0 && withheld.Count > 0)
        {
            // This process started on the present state, so the store has every key that it has committed.
            withheld = [.. withheld.Except([(await store.GetIdentityAsync(token)).Id])];
        }

        mark = new StoreProvenance(now, withheld, rebuild);
        Require((await store.Settings.PutAsync(SettingName, mark.ToBytes(), stored?.Version ?? 0, token)).Error);
        return mark;
    }

    /// <summary>
    /// Returns <see cref="MetadataIdentity.BornAt"/> without registering this process; null before the first id.
    /// </summary>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    public static async ValueTask<DateTimeOffset?> FindBornAtAsync(ISystemSettings settings, CancellationToken token) =>
        (await FindIdsAsync(settings, token))?.BornAt;

    /// <summary>The time of the store's creation, or of its last restore or rollback. Writes no mark.</summary>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    public static async ValueTask<DateTimeOffset> FindStartAsync(IMetadataStore store, CancellationToken token)
    {
        var markedAt = TryParse(await store.Settings.FindAsync(SettingName, token))?.MarkedAt;
        var bornAt = await FindBornAtAsync(store.Settings, token) ?? (await store.GetIdentityAsync(token)).BornAt;
        return markedAt > bornAt ? markedAt.Value : bornAt;
    }

    /// <summary>
    /// Returns a text that changes with every restore, rebuild and accepted rollback; null for a store without an id.
    /// Writes nothing.
    /// </summary>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    public static async ValueTask<string?> FindEpochAsync(ISystemSettings settings, CancellationToken token)
    {
        var markedAt = TryParse(await settings.FindAsync(SettingName, token))?.MarkedAt;
        ulong rebuild = await FindRebuildVersionAsync(settings, token);
        return await FindBornAtAsync(settings, token) is { } bornAt
            ? FormattableString.Invariant($"{bornAt.UtcTicks}-{markedAt?.UtcTicks ?? 0}-{rebuild}")
            : null;
    }

    private static async ValueTask<KnownIds?> FindIdsAsync(ISystemSettings settings, CancellationToken token) =>
        await settings.FindAsync(MetadataIdentityRecord.Setting, token) is { } setting
            ? MetadataIdentityRecord.Decode(setting.Value.Span)
            : null;

    private static async ValueTask<ulong> FindRebuildVersionAsync(ISystemSettings settings, CancellationToken token) =>
        (await settings.FindAsync(MetadataIdentityRecord.Rebuilt, token))?.Version ?? 0;

    private static StoreProvenance? TryParse(Setting? stored)
    {
        try
        {
            return stored is not null
                && JsonSerializer.Deserialize(stored.Value.Span, ProvenanceJson.Default.StoreProvenance)
                    is { Withheld: not null } mark
                ? mark
                : null;
        }
        catch (JsonException)
        {
            // The caller replaces it with a mark that withholds every generation.
            return null;
        }
    }

    private static void Require(MetadataError error)
    {
        if (error != MetadataError.None)
        {
            throw new IOException($"The metadata store's provenance cannot be written: {error}.");
        }
    }

    private byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, ProvenanceJson.Default.StoreProvenance);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(StoreProvenance))]
internal sealed partial class ProvenanceJson : JsonSerializerContext;
