using System.Text.Json;
using Ambry.Backup.Format;
using Ambry.Backup.Targets;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Objects.Passes;
using Ambry.S3.Client;

namespace Ambry.Backup.Runs;

/// <summary>A backup's setting.</summary>
/// <param name="State">Null if the setting does not decode.</param>
internal sealed record NamedBackup(string Name, BackupState? State);

/// <summary>
/// The store's backups in its settings, which no other site shares. Every method throws an <see cref="IOException"/>
/// if the settings are unavailable. Thread safe.
/// </summary>
internal sealed class BackupCatalog(BackupServices services)
{
    public const string StatePrefix = "backup/state/";

    private const string StoreSetting = "backup/store";

    public OutboundSecrets Secrets { get; } = new(services.Metadata.Settings, services.Seal);

    private ISystemSettings Settings => services.Metadata.Settings;

    public static bool IsName(string name) =>
        name.Length is > 0 and <= 64 && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_');

    public static string LeaseOf(string name) => $"backup/lease/{name}";

    public static TargetAddress AddressOf(string target, string? authority, BackupSecrets secrets) => new(
        target, secrets is { AccessKey: { } key, SecretKey: { } secret } ? new S3Keys(key, secret) : null, authority);

    public PassSetting<BackupState> SettingOf(string name) =>
        new(Settings, StatePrefix + name, RunJson.Default.BackupState, stored => stored ?? new());

    public async Task<IReadOnlyList<NamedBackup>> ListAsync(CancellationToken token) =>
    [
        .. (await Settings.ListAsync(StatePrefix, token))
            .Select(setting => new NamedBackup(setting.Name[StatePrefix.Length..], TryParse(setting)))
            .Where(backup => backup.State is not { Definition: null }),
    ];

    /// <summary>Returns null if there is no such backup. The state of one has a definition.</summary>
    public async Task<BackupState?> FindAsync(string name, CancellationToken token) =>
        IsName(name) && await SettingOf(name).ReadAsync(token) is { Definition: not null } state ? state : null;

    /// <summary>Returns what opens a backup's target, for a run or a restore.</summary>
    public async Task<(TargetAddress Address, BackupKey Key)> FindAccessAsync(
        BackupDefinition backup, CancellationToken token)
    {
        string? json = await Secrets.FindAsync(backup.Secret, token);
        return json is not null && JsonSerializer.Deserialize(json, RunJson.Default.BackupSecrets) is { } secrets
            && BackupKey.TryParse(secrets.Key, out BackupKey? key, out _)
            ? (AddressOf(backup.Target, backup.Authority, secrets), key)
            : throw new IOException($"The secrets of the backup {backup.Name} are gone. Add it again.");
    }

    /// <summary>The caller disposes the repository's target.</summary>
    /// <exception cref="BackupException">The target cannot be opened.</exception>
    public async Task<BackupRepository> OpenAsync(BackupDefinition backup, TargetUse use, CancellationToken token)
    {
        (TargetAddress address, BackupKey key) = await FindAccessAsync(backup, token);
        return new BackupRepository(await services.OpenTargetAsync(address, use, backup.BytesPerSecond, token), key);
    }

    /// <summary>If a backup of this store has that run there, its next run replaces the packs.</summary>
    public async Task RecordDamageAsync(
        string target, string run, IReadOnlyCollection<string> packs, CancellationToken token)
    {
        foreach (NamedBackup backup in (await ListAsync(token)).Where(one => HasRun(one.State)))
        {
            await SettingOf(backup.Name).ChangeAsync(
                state => HasRun(state)
                    ? state.WithDamage([run]) with { DamagedPacks = [.. state.DamagedPacks.Union(packs)] }
                    : state,
                token);
        }

        bool HasRun(BackupState? state) =>
            state?.Definition?.Target.TrimEnd('/') == target.TrimEnd('/') && state.Kept.Any(one => one.Id == run);
    }

    /// <summary>Returns the id with which this store marks its targets.</summary>
    public async Task<string> GetStoreIdAsync(CancellationToken token)
    {
        byte[] id = System.Text.Encoding.ASCII.GetBytes($"{services.Ids.NextId():N}");
        Require(await Settings.UpdateAsync(StoreSetting, stored => id = stored?.Value.ToArray() ?? id, token));
        return System.Text.Encoding.ASCII.GetString(id);
    }

    /// <summary>Ends a run in progress at its next save. Returns false if there is no such backup.</summary>
    public async Task<bool> RemoveAsync(string name, CancellationToken token)
    {
        if (!IsName(name) || await Settings.FindAsync(StatePrefix + name, token) is not { } stored)
        {
            return false;
        }

        BackupState? state = TryParse(stored);
        if (state is { DamagedPacks.Count: > 0 })
        {
            // A later take-over must neither praise nor reuse these packs.
            await SettingOf(name).ChangeAsync(last => new() { DamagedPacks = last.DamagedPacks }, token);
        }
        else
        {
            Require((await Settings.DeleteAsync(StatePrefix + name, expectedVersion: null, token)).Error);
        }

        await (state?.Definition is { } backup ? Secrets.DeleteAsync(backup.Secret, token) : Task.CompletedTask);
        Require((await Settings.DeleteAsync(LeaseOf(name), expectedVersion: null, token)).Error);
        return state is not { Definition: null };
    }

    private static BackupState? TryParse(Setting setting)
    {
        try
        {
            return JsonSerializer.Deserialize(setting.Value.Span, RunJson.Default.BackupState);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static void Require(MetadataError error)
    {
        if (error != MetadataError.None)
        {
            throw new IOException($"The settings of backups cannot be changed: {error}.");
        }
    }
}
