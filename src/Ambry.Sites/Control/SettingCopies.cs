using System.Collections.Concurrent;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Control;

/// <summary>
/// Writes a peer's shared settings into this store. A master key only ever gains versions, and goes only when the
/// primary deletes it and nothing here uses it. A setting that this site cannot store is noted, and tried again with
/// every page. One caller at a time, except for the notes.
/// </summary>
internal sealed class SettingCopies(SiteServices services)
{
    /// <summary>Concurrent writes share a sync of the log.</summary>
    private const int WritesInFlight = 32;

    private readonly ConcurrentDictionary<string, (SettingEntry Entry, string Cause)> _open = [];

    public IEnumerable<string> Notes =>
        _open.Select(one => $"the setting {one.Key}: {one.Value.Cause}").Order(StringComparer.Ordinal);

    public async Task CopyAsync(ControlPage page, CancellationToken token)
    {
        var entries = WithOpen(page.Settings, page.IsWhole);
        foreach (string prefix in page.IsWhole ? SharedNames.Prefixes : [])
        {
            foreach (var local in await services.Metadata.Settings.ListAsync(prefix, token))
            {
                bool isDeleted = !IsKey(local.Name)
                    || entries.GetValueOrDefault(SharedNames.DeletionOfKey(local.Name)) is { Value: not null };
                if (isDeleted)
                {
                    entries.TryAdd(local.Name, new SettingEntry(local.Name, null));
                }
            }
        }

        foreach (var step in entries.Values.GroupBy(one => SharedNames.RankOf(one.Name)).OrderBy(one => one.Key))
        {
            await Lanes.ForEachAsync(step.Key < 0 ? [] : step.ToList(), WritesInFlight, one => CopyAsync(one, token));
        }
    }

    /// <summary>Adds the versions of a peer's master keys that this site lacks.</summary>
    public async ValueTask AddVersionsAsync(IEnumerable<SettingEntry> keys, bool isWhole, CancellationToken token)
    {
        foreach (var key in WithOpen(keys, isWhole).Values)
        {
            if (key.Value is { } value
                && await services.Metadata.Settings.FindAsync(SharedNames.DeletionOfKey(key.Name), token) is null)
            {
                await ChangeAsync(key, own => own is null ? value : services.Secrets.JoinKeys(own, value), token);
            }
            else
            {
                _open.TryRemove(key.Name, out _);
            }
        }
    }

    private static bool IsKey(string name) => name.StartsWith(SharedNames.MasterKeyPrefix, StringComparison.Ordinal);

    private Dictionary<string, SettingEntry> WithOpen(IEnumerable<SettingEntry> changed, bool isWhole)
    {
        var entries = changed.ToDictionary(one => one.Name);
        foreach (var (name, open) in _open.Where(one => !entries.ContainsKey(one.Key)))
        {
            if (isWhole)
            {
                _open.TryRemove(name, out _);
            }
            else
            {
                entries.Add(name, open.Entry);
            }
        }

        return entries;
    }

    private async ValueTask CopyAsync(SettingEntry entry, CancellationToken token)
    {
        var (name, value) = entry;
        if (!IsKey(name))
        {
            await ChangeAsync(
                entry, own => value is null ? null : services.Secrets.KeepSecret(name, value, own), token);
        }
        else if (value is not null)
        {
            await ChangeAsync(entry, own => own is null ? value : services.Secrets.JoinKeys(value, own), token);
        }
        else if (!await services.Secrets.IsKeyUsedAsync(name[SharedNames.MasterKeyPrefix.Length..], token))
        {
            await ChangeAsync(entry, _ => null, token);
        }
    }

    /// <param name="change">Between portable values; null stands for an absent setting.</param>
    private async ValueTask ChangeAsync(SettingEntry entry, Func<byte[]?, byte[]?> change, CancellationToken token)
    {
        (string name, string? cause) = (entry.Name, null);
        var error = await LocalSettings.Of(services.Metadata.Settings).UpdateAsync(name, ToStoredAsync, token);
        SiteServices.Require(error == MetadataError.TooLarge ? MetadataError.None : error, "a setting of a peer");
        if (error != MetadataError.None || cause is not null)
        {
            _open[name] = (entry, cause ?? "this site has no room for it");
        }
        else
        {
            _open.TryRemove(name, out _);
        }

        async ValueTask<byte[]?> ToStoredAsync(Setting? stored)
        {
            byte[]? own = stored is null ? null : await services.Secrets.ExportAsync(name, stored.Value, token);
            if (change(own) is not { } next)
            {
                cause = entry.Value is null ? null : "the primary cannot open its secret; restore that site's key ring";
                return null;
            }

            try
            {
                // Sealing the same secret again would give other bytes.
                return own is not null && own.AsSpan().SequenceEqual(next)
                    ? stored!.Value.ToArray()
                    : await services.Secrets.ImportAsync(name, next, token);
            }
            catch (IOException fault)
            {
                cause = fault.Message;
                return stored?.Value.ToArray();
            }
        }
    }
}
