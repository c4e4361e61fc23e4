using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Ambry.Metadata;

namespace Ambry.Identity.Accounts;

/// <summary>
/// Collects the last use of each access key in memory, and merges it into the settings on request. The keys share 256
/// settings, so a flush makes at most that many writes and never touches a key's own record. Layout: docs/formats.md,
/// "Use of access keys". Thread safe.
/// </summary>
internal sealed class KeyUseLog(IKeyCache keys)
{
    private const string Prefix = "key-use/";

    /// <summary>A busy key is only read within this time, so its requests take no lock and allocate nothing.</summary>
    private static readonly TimeSpan Resolution = TimeSpan.FromSeconds(1);

    /// <summary>The entry of an unknown key stays this long: this gateway may not have read a new key yet.</summary>
    private static readonly TimeSpan UnknownKeyLife = TimeSpan.FromDays(1);

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    private readonly ConcurrentDictionary<string, KeyUse> _pending = new(StringComparer.Ordinal);

    /// <summary>Whether a key other than the configured ones has a use that is not stored yet.</summary>
    public bool HasPendingStoredKeys => _pending.Any(use => !keys.IsConfigured(use.Key));

    /// <summary>The stored uses of all keys.</summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public static async ValueTask<Dictionary<string, KeyUse>> ListStoredAsync(
        ISystemSettings settings, CancellationToken token) =>
        (await settings.ListAsync(Prefix, token)).SelectMany(Parse).ToDictionary();

    public void Note(string accessKey, string service, string region, DateTimeOffset now)
    {
        if (!_pending.TryGetValue(accessKey, out KeyUse? last) || now - last.At >= Resolution
            || last.Service != service)
        {
            _pending[accessKey] = new KeyUse(now, service, region);
        }
    }

    /// <summary>This gateway's use of a key that is not stored yet; null if there is none.</summary>
    public KeyUse? FindPending(string accessKey) => _pending.GetValueOrDefault(accessKey);

    /// <summary>Null for a key that was never used.</summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask<KeyUse?> FindAsync(ISystemSettings settings, CredentialRecord key, CancellationToken token)
    {
        // In this order, a concurrent flush cannot hide a use.
        KeyUse? pending = FindPending(key.AccessKey);
        Setting? setting = await settings.FindAsync(SettingOf(key.AccessKey), token);
        return KeyUse.LatestOf(key, Parse(setting).GetValueOrDefault(key.AccessKey), pending);
    }

    /// <summary>Stores the pending uses. Those that cannot be stored stay pending.</summary>
    /// <exception cref="IOException">The settings are unavailable.</exception>
    public async ValueTask FlushAsync(ISystemSettings settings, DateTimeOffset now, CancellationToken token)
    {
        foreach (var group in _pending.ToArray().GroupBy(use => SettingOf(use.Key)))
        {
            MetadataError error =
                await settings.UpdateAsync(group.Key, setting => Merge(Parse(setting), group, now), token);
            if (error != MetadataError.None)
            {
                throw new IOException($"The metadata store refused the write ({error}).");
            }

            foreach (KeyValuePair<string, KeyUse> use in group)
            {
                _pending.TryRemove(use);
            }
        }
    }

    private static string SettingOf(string accessKey) =>
        Prefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(accessKey)), 0, 1);

    private static Dictionary<string, KeyUse> Parse(Setting? setting)
    {
        try
        {
            return setting is null
                ? []
                : JsonSerializer.Deserialize<Dictionary<string, KeyUse>>(setting.Value.Span, Json) ?? [];
        }
        catch (JsonException)
        {
            // The next flush replaces an unreadable value.
            return [];
        }
    }

    private byte[] Merge(
        Dictionary<string, KeyUse> stored, IEnumerable<KeyValuePair<string, KeyUse>> pending, DateTimeOffset now)
    {
        foreach ((string accessKey, KeyUse use) in pending)
        {
            stored[accessKey] = stored.GetValueOrDefault(accessKey) is { } other && other.At > use.At ? other : use;
        }

        var kept = stored.Where(use =>
            now - use.Value.At < UnknownKeyLife || keys.IsConfigured(use.Key) || keys.FindRecord(use.Key) is not null);
        return JsonSerializer.SerializeToUtf8Bytes(kept.ToDictionary(), Json);
    }
}
