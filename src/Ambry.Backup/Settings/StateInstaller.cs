using System.Text;
using System.Text.Json.Nodes;
using Ambry.Backup.Restore;
using Ambry.Gateway.Events;
using Ambry.Gateway.Replication;
using Ambry.Identity.Kms;
using Ambry.Identity.Secrets;
using Ambry.Import;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Objects;

namespace Ambry.Backup.Settings;

/// <summary>
/// Writes a saved state into a new store, with the secrets sealed by that store's key ring. It changes an existing
/// setting only to refuse more, so every step may be repeated. A fault is an IOException. One caller at a time.
/// </summary>
internal sealed class StateInstaller(ShardedMetadataStore store, SecretSeal seal, TimeProvider time, SavedState saved)
{
    /// <summary>Concurrent writes share a sync of the log.</summary>
    private const int WritesInFlight = 32;

    private const string TargetPrefix = "target/";

    private readonly PortableSecrets _secrets = new(store.Settings, seal, time);

    /// <summary>Installs the master keys, users and limits. A key that awaited its deletion is only disabled.</summary>
    public async Task InstallSettingsAsync(CancellationToken token)
    {
        foreach (var step in Select(SettingUse.Saved))
        {
            foreach (var some in step.Chunk(WritesInFlight))
            {
                await Task.WhenAll(some.Select(one => InstallAsync(one.Key, one.Value, token)));
            }
        }
    }

    /// <summary>Adds a master key, or the versions that it lacks here. Its newest version here stays that.</summary>
    public async Task AddKeyAsync(string name, CancellationToken token)
    {
        if (saved.FindMasterKey(name) is not { } key)
        {
            return;
        }

        // A version that no ring opens would stop the next start.
        var open = key.Versions.Where(version => PortableSecrets.MaterialOf(version) is not null);
        bool isEnabled = key is { IsEnabled: true, DeleteAt: null };
        key = key with { Versions = [.. open], IsEnabled = isEnabled, DeleteAt = null };
        if (key is { Versions: [], VaultKey: null })
        {
            return;
        }

        byte[] closed = await _secrets.ImportAsync(KmsKey.Prefix + name, PortableSecrets.ToJson(key), token);
        (await store.Settings.UpdateAsync(
            KmsKey.Prefix + name,
            here => here is null ? closed
                : KmsKey.Parse(here).VaultKey is not null ? here.Value.ToArray()
                : PortableSecrets.JoinKeys(here.Value.ToArray(), closed),
            token)).Require();
    }

    /// <summary>Starts the targets, rules, quotas and deletions of keys. The buckets must exist.</summary>
    /// <param name="moment">Of the backup.</param>
    public async Task ActivateAsync(
        ITargetDirectory targets, DateTimeOffset moment, IImportReport report, CancellationToken token)
    {
        foreach ((string name, byte[] value) in Select(SettingUse.Deferred).SelectMany(step => step))
        {
            if (name.StartsWith(TargetPrefix, StringComparison.Ordinal))
            {
                await targets.PrepareAsync(new KnownTarget(name[TargetPrefix.Length..], "", default, null), token);
                await AddAsync(name, await RenumberAsync(value, token), token);
            }
            else
            {
                await AddAsync(name, value, token);
            }
        }

        foreach (SavedBucket bucket in saved.Buckets)
        {
            if (await store.FindBucketAsync(bucket.Name, token) is { } here && here.CreatedAt == bucket.CreatedAt)
            {
                await ActivateAsync(bucket, here, targets, report, token);
            }
        }

        var owners = saved.OwnerQuotas.Count == 0 ? [] : (await store.Quotas.ReadAsync(token))?.Owners ?? [];
        foreach ((string owner, Quota quota) in saved.OwnerQuotas.OrderBy(one => one.Key, StringComparer.Ordinal))
        {
            if (!owners.Any(line => line.Owner == owner && line.Quota != default))
            {
                await store.Quotas.SetAsync(owner, quota, token);
            }
        }

        await ScheduleDeletionsAsync(moment, report, token);
    }

    private IEnumerable<IEnumerable<KeyValuePair<string, byte[]>>> Select(SettingUse use) =>
        from setting in saved.Settings.OrderBy(one => one.Key, StringComparer.Ordinal)
        let row = SettingTable.FindOfStore(setting.Key)
        where row.Use == use
        group setting by row.Rank into step
        orderby step.Key
        select step;

    /// <summary>A new store may have a key or a block already, which must not lift a refusal of the backup.</summary>
    private async Task InstallAsync(string name, byte[] portable, CancellationToken token)
    {
        if (name.StartsWith(KmsKey.Prefix, StringComparison.Ordinal))
        {
            string key = name[KmsKey.Prefix.Length..];
            await AddKeyAsync(key, token);
            if (saved.FindMasterKey(key) is { IsEnabled: false } or { DeleteAt: not null })
            {
                await new KmsKeyStore(store.Settings, seal, time).ChangeAsync(
                    key, here => here is { IsEnabled: true } ? here with { IsEnabled = false } : here, token);
            }
        }
        else if (name.StartsWith($"{BucketSettingNames.PublicAccessBlock}/", StringComparison.Ordinal))
        {
            (await store.Settings.UpdateAsync(name, Join, token)).Require();
        }
        else
        {
            await AddAsync(name, portable, token);
        }

        byte[] Join(Setting? here) => [(byte)(Destinations.BlockOf(portable) | Destinations.BlockOf(here?.Value))];
    }

    /// <summary>A secret that was not open at the backup is among its gaps, and would stop the next start.</summary>
    private async Task AddAsync(string name, byte[] portable, CancellationToken token)
    {
        if (PortableSecrets.IsOpen(name, portable))
        {
            byte[] value = await _secrets.ImportAsync(name, portable, token);
            MetadataError error = (await store.Settings.PutAsync(name, value, expectedVersion: 0, token)).Error;
            (error == MetadataError.PreconditionFailed ? MetadataError.None : error).Require();
        }
    }

    /// <summary>A target of `mc replicate` belongs to a bucket by its number, which another bucket has here.</summary>
    private async Task<byte[]> RenumberAsync(byte[] target, CancellationToken token)
    {
        JsonNode root = JsonNode.Parse(target)!;
        if (root["Minio"] is not JsonObject origin || origin["Source"]?.GetValue<uint>() is not { } former)
        {
            return target;
        }

        string? name = saved.Buckets.FirstOrDefault(bucket => bucket.Id == former)?.Name;
        origin["Source"] = name is null ? 0 : (await store.FindBucketAsync(name, token))?.Id.Value ?? 0;
        origin["Resync"] = null;
        return Encoding.UTF8.GetBytes(root.ToJsonString());
    }

    private async Task ActivateAsync(
        SavedBucket bucket, BucketRecord here, ITargetDirectory targets, IImportReport report, CancellationToken token)
    {
        foreach ((string name, byte[] stored) in bucket.Settings.OrderBy(one => one.Key, StringComparer.Ordinal))
        {
            if (SettingTable.FindOfBucket(name) != SettingUse.Deferred || here.HasSetting(name))
            {
                continue;
            }

            ReadOnlyMemory<byte>? value = name switch
            {
                BucketSettings.Notification => NotificationRule.Rebind(stored, await FindHeadAsync(targets, token)),
                BucketSettingNames.Replication => Rebind(stored, await FindHeadAsync(targets, token)),
                _ => stored,
            };
            if (value is not null)
            {
                (await store.SetBucketSettingAsync(here, name, value, token)).Error.Require();
                report.Note($"{bucket.Name}: its setting {name} applies again");
            }
        }

        if (bucket.Quota != default && await store.Quotas.FindLimitedAsync(here, token) is null)
        {
            await store.Quotas.SetAsync(here, bucket.Quota, token);
        }
    }

    /// <summary>A rule may name a target of the variables, which has not turned the feed on.</summary>
    private static async Task<FeedCursor> FindHeadAsync(ITargetDirectory targets, CancellationToken token)
    {
        await targets.Feed.EnableAsync(token);
        return await targets.Feed.GetHeadAsync(token);
    }

    /// <summary>The rules cover all that clients have written here, because restored versions lie below zero.</summary>
    private static ReadOnlyMemory<byte> Rebind(byte[] replication, FeedCursor head)
    {
        ulong[] now = [.. head.Positions.Select(one => one.Sequence)];
        return ReplicationRules.FromStored(replication).ToStored(rule => rule with
        {
            Start = new ulong[now.Length],
            DeletionsAfter = rule.SendsDeletions ? now : [],
            ReplicaChangesAfter = rule.SendsReplicaChanges ? now : [],
        });
    }

    /// <summary>Each key waits as long as it had left at the backup, and at least a day.</summary>
    private async Task ScheduleDeletionsAsync(DateTimeOffset moment, IImportReport report, CancellationToken token)
    {
        var keys = new KmsKeyStore(store.Settings, seal, time);
        foreach (KmsKey listed in await keys.ListAsync(token))
        {
            if (listed is { IsEnabled: false, DeleteAt: null } && saved.FindMasterKey(listed.Name)?.DeleteAt is { } due)
            {
                DateTimeOffset at = time.GetUtcNow() + TimeSpan.FromDays(Math.Max((due - moment).TotalDays, 1));
                await keys.ChangeAsync(
                    listed.Name, key => key is { IsEnabled: false } ? key with { DeleteAt = at } : key, token);
                report.Conclude($"the master key {listed.Name} is pending deletion again, until {at:u}");
            }
        }
    }
}
