using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Control;

/// <summary>
/// Writes a peer's shared settings into this store. A master key only ever gains versions, and goes only when the
/// primary deletes it and nothing here uses it. Stateless.
/// </summary>
internal sealed class SettingCopies(SiteServices services)
{
    /// <summary>Concurrent writes share a sync of the log.</summary>
    private const int WritesInFlight = 32;

    public async Task CopyAsync(ControlPage page, CancellationToken token)
    {
        var entries = page.Settings.ToDictionary(one => one.Name);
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

    /// <summary>Adds the versions of a peer's master key that this site lacks.</summary>
    public async ValueTask AddVersionsAsync(SettingEntry key, CancellationToken token)
    {
        if (await services.Metadata.Settings.FindAsync(SharedNames.DeletionOfKey(key.Name), token) is null)
        {
            await ChangeAsync(
                key.Name, own => own is null ? key.Value : services.Secrets.JoinKeys(own, key.Value!), token);
        }
    }

    private static bool IsKey(string name) => name.StartsWith(SharedNames.MasterKeyPrefix, StringComparison.Ordinal);

    private async ValueTask CopyAsync(SettingEntry entry, CancellationToken token)
    {
        var (name, value) = entry;
        if (!IsKey(name))
        {
            await ChangeAsync(name, own => value is null ? null : services.Secrets.KeepSecret(name, value, own), token);
        }
        else if (value is not null)
        {
            await ChangeAsync(name, own => own is null ? value : services.Secrets.JoinKeys(value, own), token);
        }
        else if (!await services.Secrets.IsKeyUsedAsync(name[SharedNames.MasterKeyPrefix.Length..], token))
        {
            await ChangeAsync(name, _ => null, token);
        }
    }

    /// <param name="change">Between portable values; null stands for an absent setting.</param>
    private async ValueTask ChangeAsync(string name, Func<byte[]?, byte[]?> change, CancellationToken token)
    {
        var error = await LocalSettings.Of(services.Metadata.Settings).UpdateAsync(name, ToStoredAsync, token);
        SiteServices.Require(error, "a setting of the primary");

        async ValueTask<byte[]?> ToStoredAsync(Setting? stored)
        {
            byte[]? own = stored is null ? null : await services.Secrets.ExportAsync(name, stored.Value, token);
            if (change(own) is not { } next)
            {
                return null;
            }

            // Sealing the same secret again would give other bytes.
            return own is not null && own.AsSpan().SequenceEqual(next)
                ? stored!.Value.ToArray()
                : await services.Secrets.ImportAsync(name, next, token);
        }
    }
}
