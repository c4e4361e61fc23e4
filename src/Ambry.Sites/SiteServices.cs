using System.Text.Json.Serialization.Metadata;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Sites;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.Sites.Wire;
using Microsoft.Extensions.Logging;

namespace Ambry.Sites;

/// <summary>What the site of one gateway process works with. Thread safe.</summary>
public sealed record SiteServices(
    ShardedMetadataStore Metadata,
    SiteContent Content,
    ISiteLink Link,
    ISiteSecrets Secrets,
    SiteOptions Options,
    SiteMetrics Metrics,
    IIdSource Ids,
    TimeProvider Time,
    ILogger Logger)
{
    /// <summary>Lowers to a stamp all marks by which other features tell new versions from old ones.</summary>
    public Func<ulong, CancellationToken, Task> LowerMarksAsync { get; init; } = (_, _) => Task.CompletedTask;

    /// <summary>Why the store works alone, whatever group it has recorded; null if it does not.</summary>
    public string? Refusal { get; init; }

    internal ChangeFeed Feed => Metadata.Feed;

    internal SiteOperations Sites => Metadata.Sites;

    internal IControlChanges Local => Metadata.Control.Local;

    internal static void Require(MetadataError error, string what)
    {
        if (error != MetadataError.None)
        {
            throw new IOException($"{what} cannot be stored now: {error}");
        }
    }

    internal async ValueTask<T?> FindAsync<T>(string name, JsonTypeInfo<T> type, CancellationToken token)
        where T : class =>
        await Metadata.Settings.FindAsync(name, token) is { } stored ? SiteJson.Read(stored.Value.Span, type) : null;

    /// <summary>Changes a setting of this site atomically, and returns it. Null stands for an absent one.</summary>
    internal async ValueTask<T?> ChangeAsync<T>(
        string name, JsonTypeInfo<T> type, Func<T?, T?> change, CancellationToken token)
        where T : class
    {
        T? next = null;
        Require(await LocalSettings.Of(Metadata.Settings).UpdateAsync(name, Change, token), name);
        return next;

        byte[]? Change(Setting? stored)
        {
            next = change(stored is null ? null : SiteJson.Read(stored.Value.Span, type));
            return next is null ? null : SiteJson.Write(next, type);
        }
    }

    /// <summary>Null unless this site has exactly that bucket, and is not deleting it.</summary>
    internal async ValueTask<BucketRecord?> FindBucketAsync(BucketKey key, CancellationToken token) =>
        await Metadata.FindBucketAsync(key.Name, token) is { } bucket && BucketKey.Of(bucket) == key ? bucket : null;

    internal async ValueTask<bool> IsDeletedAsync(BucketKey bucket, CancellationToken token) =>
        await Metadata.Settings.FindAsync(bucket.DeletionSetting, token) is not null;

    internal Task DelayAsync(TimeSpan span, CancellationToken token) => Task.Delay(span, Time, token);

    /// <summary>Polls a condition, often at first. Returns false once the limit has passed.</summary>
    internal async ValueTask<bool> WaitAsync(Func<ValueTask<bool>> isMet, TimeSpan limit, CancellationToken token)
    {
        long started = Time.GetTimestamp();
        while (!await isMet())
        {
            TimeSpan waited = Time.GetElapsedTime(started);
            if (waited >= limit)
            {
                return false;
            }

            await DelayAsync(TimeSpan.FromMilliseconds(Math.Clamp(waited.TotalMilliseconds / 8, 10, 500)), token);
        }

        return true;
    }
}
