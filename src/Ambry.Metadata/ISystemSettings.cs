using System.Runtime.CompilerServices;

namespace Ambry.Metadata;

/// <summary>
/// Small named values in the system shard that apply to the whole metadata store: the cluster map, credentials and the
/// store's identity. Every change is one command and is durable on return. Reads see every change acknowledged before
/// they began. Thread safe.
/// </summary>
public interface ISystemSettings
{
    /// <summary>A name has 1 to 255 bytes of UTF-8.</summary>
    const int MaxNameBytes = 255;

    /// <summary>A value of this size fits in one command with its name.</summary>
    const int MaxValueBytes = 6 * 1024 * 1024;

    /// <summary>The setting that holds the cluster map: the only one that data nodes read and change.</summary>
    const string ClusterMap = "cluster-map";

    /// <summary>The maximum number of settings.</summary>
    const int MaxSettings = 1_000_000;

    /// <summary>Returns the setting, or null if it is absent.</summary>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    ValueTask<Setting?> FindAsync(string name, CancellationToken token);

    /// <summary>
    /// Sets a value. Returns PreconditionFailed with the current version (0 if absent) unless that is
    /// <paramref name="expectedVersion"/>. Returns TooLarge if the name, the value or the number of settings is out of
    /// bounds.
    /// </summary>
    /// <param name="expectedVersion">Null sets the value unconditionally; 0 only if it is absent.</param>
    /// <returns>The new version. A setting's versions increase in commit order, even across a removal.</returns>
    ValueTask<SettingResult> PutAsync(
        string name, ReadOnlyMemory<byte> value, ulong? expectedVersion, CancellationToken token);

    /// <summary>
    /// Removes a setting; succeeds if it is absent. Returns PreconditionFailed like <see cref="PutAsync"/>.
    /// </summary>
    ValueTask<SettingResult> DeleteAsync(string name, ulong? expectedVersion, CancellationToken token);

    /// <summary>All settings whose names begin with <paramref name="prefix"/>, in ordinal order of UTF-8.</summary>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    ValueTask<IReadOnlyList<Setting>> ListAsync(string prefix, CancellationToken token);

    /// <summary>The same page by page, for settings that may not fit into memory together.</summary>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    async IAsyncEnumerable<Setting> ScanAsync(string prefix, [EnumeratorCancellation] CancellationToken token)
    {
        foreach (Setting setting in await ListAsync(prefix, token))
        {
            yield return setting;
        }
    }

    /// <summary>
    /// Completes as soon as settings may have changed after a position. To miss no change, read the settings, wait from
    /// 0, reread the reported names, and wait from the returned position.
    /// </summary>
    ValueTask<SettingChanges> WaitForChangeAsync(ulong since, CancellationToken token);

    /// <summary>Returns the changes after a position that this process knows of, without waiting for one.</summary>
    /// <returns>Also how long, from the start of the call, a copy with these changes may decide access.</returns>
    /// <exception cref="IOException">This process has lost contact with the system shard for too long.</exception>
    ValueTask<(SettingChanges Changes, TimeSpan ValidFor)> ReadChangesAsync(ulong since, CancellationToken token);
}

/// <param name="Version">Commit order; never 0.</param>
public sealed record Setting(string Name, ulong Version, ReadOnlyMemory<byte> Value);

/// <param name="Version">The setting's version after the call; 0 if it is absent.</param>
public readonly record struct SettingResult(MetadataError Error, ulong Version);

/// <param name="Position">Where to wait from next.</param>
/// <param name="Names">At least all changed and removed settings; null if unknown, so that all must be reread.</param>
public sealed record SettingChanges(ulong Position, IReadOnlyList<string>? Names);
