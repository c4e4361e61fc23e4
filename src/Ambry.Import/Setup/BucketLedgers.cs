using System.Collections.Immutable;
using System.Text.Json;
using Ambry.Metadata;

namespace Ambry.Import.Setup;

/// <summary>The settings that imports gave one bucket. Layout: docs/formats.md, "Imports". Immutable.</summary>
internal sealed record BucketLedger(uint Bucket)
{
    /// <summary>Whether a release without ledgers imported it first, so that any setting may be an import's.</summary>
    public bool IsInherited { get; init; }

    /// <summary>The sources of its objects. The empty text stands for the objects that it had before.</summary>
    public IReadOnlyList<string> Origins { get; init; } = [];

    public ImmutableSortedDictionary<string, ImportedSetting> Settings { get; init; } =
        ImmutableSortedDictionary<string, ImportedSetting>.Empty;

    /// <summary>Whether the bucket may have objects from before this source's import, or from another.</summary>
    public bool IsShared(string origin) => Origins.Count == 0 ? !IsInherited : Origins.Any(other => other != origin);

    public BucketLedger With(string name, ImportedSetting? setting) =>
        this with { Settings = setting is null ? Settings.Remove(name) : Settings.SetItem(name, setting) };
}

/// <param name="There">The digest of the source's value; empty for none.</param>
/// <param name="Here">The digest of the value that the import stored; null while it is being stored.</param>
internal sealed record ImportedSetting(string Origin, string There, string? Here)
{
    public const string Quota = "quota";

    /// <summary>The bytes of a quota that a run has lifted, until a quota is stored again.</summary>
    public long? Lifted { get; init; }
}

/// <summary>Keeps the ledgers in the system settings. Every fault is an IOException. Thread safe.</summary>
internal sealed class BucketLedgers(ShardedMetadataStore store)
{
    private const string Prefix = "import-bucket/";

    public async Task<BucketLedger> ReadAsync(BucketRecord bucket, CancellationToken token) =>
        Parse(bucket, await store.Settings.FindAsync(Prefix + bucket.Id.Value, token));

    public async Task ChangeAsync(BucketRecord bucket, Func<BucketLedger, BucketLedger> change, CancellationToken token)
    {
        byte[] Next(Setting? stored) => JsonSerializer.SerializeToUtf8Bytes(change(Parse(bucket, stored)));
        (await store.Settings.UpdateAsync(Prefix + bucket.Id.Value, Next, token)).Require();
    }

    public async Task<List<(BucketRecord Bucket, BucketLedger Ledger)>> ListAsync(CancellationToken token)
    {
        var stored = (await store.Settings.ListAsync(Prefix, token)).ToDictionary(setting => setting.Name);
        IReadOnlyList<BucketRecord> buckets = await store.ListBucketsAsync(token);
        return [.. buckets.Select(one => (one, Parse(one, stored.GetValueOrDefault(Prefix + one.Id.Value))))];
    }

    /// <summary>The names of the import's buckets that lack a quota because a run has lifted it.</summary>
    public async Task<string[]> ListLiftedAsync(ImportDefinition import, CancellationToken token)
    {
        List<string> names = [];
        foreach ((BucketRecord bucket, BucketLedger ledger) in await ListAsync(token))
        {
            if (ledger.Settings.GetValueOrDefault(ImportedSetting.Quota)?.Lifted is not null
                && BucketSetup.ImportOf(bucket) == import.Name
                && (await store.Quotas.FindLimitedAsync(bucket, token))?.Quota.Bytes is null)
            {
                names.Add(bucket.Name);
            }
        }

        return [.. names];
    }

    /// <summary>Removes the receipts and then the ledgers of deleted buckets, and returns their number.</summary>
    public async Task<int> RemoveUnusedAsync(CancellationToken token)
    {
        // The ledgers are read first, so the list of buckets has each one that still exists.
        if (await store.Settings.ListAsync(Prefix, token) is not { Count: > 0 } stored)
        {
            return 0;
        }

        var used = (await store.ListBucketsAsync(token)).Select(bucket => Prefix + bucket.Id.Value);
        Setting[] unused = [.. stored.ExceptBy(used, setting => setting.Name)];
        foreach (Setting setting in unused)
        {
            (await store.Imports.RemoveReceiptsAsync(new BucketId(Parse(setting).Bucket), token)).Require();
            await store.Settings.DeleteAsync(setting.Name, setting.Version, token);
        }

        return unused.Length;
    }

    private static BucketLedger Parse(Setting stored) => JsonSerializer.Deserialize<BucketLedger>(stored.Value.Span)!;

    private static BucketLedger Parse(BucketRecord bucket, Setting? stored) => stored is null
        ? new(bucket.Id.Value)
        {
            IsInherited = BucketSetup.IsComplete(bucket) || BucketSetup.ImportOf(bucket) is not null,
        }
        : Parse(stored);
}
