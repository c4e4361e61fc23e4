using System.Collections.Concurrent;
using Ambry.Access;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Gateway.Authorization;

/// <summary>
/// Stores and caches the public access blocks of accounts. The cache has one entry per account that owns a possibly
/// public bucket, and rereads an entry only while requests use it. Thread safe.
/// </summary>
internal sealed class AccountBlocks(IObjectStore store, TimeProvider time)
{
    private const string Name = BucketSettingNames.PublicAccessBlock;

    /// <summary>A busy entry is reread in the background before it stops being fresh.</summary>
    private static readonly TimeSpan RefreshAfter = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan FreshFor = TimeSpan.FromSeconds(1);

    /// <summary>During an election requests wait this long for a reread, then use the cached value.</summary>
    private static readonly TimeSpan RefreshWaitMax = TimeSpan.FromMilliseconds(250);

    /// <summary>The same limit as for cached buckets and access keys.</summary>
    private static readonly TimeSpan StaleAfter = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    /// <summary>Reads the stored value, bypassing the cache; null if the account has none.</summary>
    public async ValueTask<PublicAccessBlock?> ReadAsync(string account, CancellationToken token) =>
        BlockCodec.Read(await store.FindAccountSettingAsync(account, Name, token));

    /// <summary>Returns the times of <see cref="BlockLifts"/> that concern a bucket.</summary>
    /// <param name="bucket">A deleted one with all its settings.</param>
    public async ValueTask<DateTimeOffset?[]> ListLiftsAsync(BucketRecord bucket, CancellationToken token) =>
    [
        BlockLifts.Read(await store.FindAccountSettingAsync(bucket.Owner, BucketSettingNames.BlockLifted, token)),
        BlockLifts.Read(bucket.Settings.TryGetValue(BucketSettingNames.BlockLifted, out var kept)
            ? kept
            : await store.FindBucketSettingAsync(bucket, BucketSettingNames.BlockLifted, token)),
    ];

    /// <param name="block">Null removes it.</param>
    /// <exception cref="IOException">The change may not be stored.</exception>
    public async Task WriteAsync(string account, PublicAccessBlock? block, CancellationToken token)
    {
        var value = block is { } flags ? BlockCodec.Write(flags) : default(ReadOnlyMemory<byte>?);
        var error = BlockLifts.IsLift(await ReadAsync(account, token), block)
            ? await store.SetAccountSettingAsync(
                account, BucketSettingNames.BlockLifted, BlockLifts.Write(time.GetUtcNow()), token)
            : ObjectError.None;
        error = error == ObjectError.None ? await store.SetAccountSettingAsync(account, Name, value, token) : error;
        _entries.TryRemove(account, out _);
        if (error != ObjectError.None)
        {
            throw new IOException($"The public access block of an account cannot be stored: {error}.");
        }
    }

    /// <exception cref="IOException">The cached value is stale and cannot be reread.</exception>
    public async ValueTask<PublicAccessBlock> FindAsync(string account, CancellationToken token)
    {
        var entry = _entries.GetOrAdd(account, _ => new Entry());
        var askedAt = time.GetTimestamp();
        var age = entry.Last is { } known ? time.GetElapsedTime(known.ReadAt, askedAt) : TimeSpan.MaxValue;
        if (age >= RefreshAfter)
        {
            var refresh = RefreshAsync(account, entry);
            if (age >= FreshFor)
            {
                await refresh.WaitAsync(age < StaleAfter ? RefreshWaitMax : StaleAfter, time, token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        return entry.Last is { } last && time.GetElapsedTime(last.ReadAt, askedAt) < StaleAfter
            ? last.Block
            : throw new IOException("The public access block of an account cannot be read.");
    }

    /// <summary>Concurrent requests share one read. A failed read leaves the entry to grow stale.</summary>
    private Task RefreshAsync(string account, Entry entry)
    {
        lock (entry.Gate)
        {
            return entry.Refresh = entry.Refresh is { IsCompleted: false } running ? running : LoadAsync();
        }

        async Task LoadAsync()
        {
            var readAt = time.GetTimestamp();
            entry.Last = new Reading(await ReadAsync(account, CancellationToken.None) ?? default, readAt);
        }
    }

    private sealed record Reading(PublicAccessBlock Block, long ReadAt);

    private sealed class Entry
    {
        /// <summary>Guards <see cref="Refresh"/>.</summary>
        public Lock Gate { get; } = new();

        public Task? Refresh { get; set; }

        public Reading? Last
        {
            get => Volatile.Read(ref field);
            set => Volatile.Write(ref field, value);
        }
    }
}
