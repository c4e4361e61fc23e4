using System.IO.Compression;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Metadata;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Cluster;

/// <summary>
/// Keeps the cluster map as a setting in the metadata store, so that each version is unique. Edits use compare-and-swap
/// against their base version, and every process installs the stored map. A process starts with its local copy, and
/// publishes that copy when the setting is missing or older. Thread safe.
/// </summary>
internal sealed class SharedClusterMap(ISystemSettings settings, ClusterMapStore mapStore, ILogger logger)
{
    public const string SettingName = ISystemSettings.ClusterMap;

    /// <summary>Larger maps are compressed: maps are repetitive, and settings have a size limit.</summary>
    private const int PlainBytesMax = 64 * 1024;

    /// <summary>Asks the data nodes before the map gets its first fast disk; null without other processes.</summary>
    public Func<CancellationToken, Task<ClusterCondition>>? Survey { get; init; }

    /// <summary>Installs the map from the setting, or publishes the local map if that is newer.</summary>
    /// <exception cref="IOException">The setting is temporarily unavailable.</exception>
    public async ValueTask RefreshAsync(CancellationToken token)
    {
        Setting? setting = await settings.FindAsync(SettingName, token);
        if (setting is null)
        {
            await PublishAsync(0, token);
            return;
        }

        if (TryDecode(setting.Value) is not { } json)
        {
            Log.MapRefused(logger, "The metadata store", "it is not a map, or one of a newer release");
            return;
        }

        MapAnswer answer = await mapStore.OfferAsync(json, "The metadata store", editedFrom: null, token);
        if (answer.Result == MapResult.Outdated)
        {
            await PublishAsync(setting.Version, token);
        }
    }

    /// <summary>Commits an operator's edit for the whole cluster, unless a concurrent edit won.</summary>
    public async ValueTask<MapAnswer> OfferAsync(ReadOnlyMemory<byte> json, long editedFrom, CancellationToken token)
    {
        try
        {
            return await mapStore.OfferAsync(
                json, "An operator", editedFrom, token, next => AgreeAsync(next, editedFrom, token));
        }
        catch (IOException fault)
        {
            return Unavailable(fault.Message);
        }
    }

    /// <summary>Null when the value has no format that this release can read.</summary>
    internal static byte[]? TryDecode(ReadOnlyMemory<byte> value)
    {
        if (value.Span is [(byte)'{', ..])
        {
            return value.ToArray();
        }

        try
        {
            using var packed = new GZipStream(new MemoryStream(value.ToArray()), CompressionMode.Decompress);
            using var json = new MemoryStream();
            byte[] buffer = new byte[1 << 16];
            int read;
            while ((read = packed.Read(buffer)) > 0)
            {
                json.Write(buffer, 0, read);
                if (json.Length > ClusterMapStore.JsonBytesMax)
                {
                    return null;
                }
            }

            return json.ToArray();
        }
        catch (InvalidDataException)
        {
            // Neither plain nor compressed.
            return null;
        }
    }

    internal static byte[] Encode(ReadOnlyMemory<byte> json)
    {
        if (json.Length <= PlainBytesMax)
        {
            return json.ToArray();
        }

        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal))
        {
            gzip.Write(json.Span);
        }

        return packed.ToArray();
    }

    /// <summary>Writes the map to the setting. Returns null on success, else the reason for the failure.</summary>
    private async ValueTask<MapAnswer?> AgreeAsync(ClusterLayout next, long editedFrom, CancellationToken token)
    {
        if (next.Tiers is not null && mapStore.Live.Current.Layout is { Tiers: null } own && Survey is not null
            && SetTiers.FindEarlierRelease(own, await Survey(token)) is { } wait)
        {
            return new MapAnswer(MapResult.Unavailable, own.Version, next.Version, [wait]);
        }

        Setting? setting = await settings.FindAsync(SettingName, token);
        byte[] json = next.ToJson();
        if (setting is not null && TryDecode(setting.Value) is { } kept
            && ClusterLayout.Parse(kept).Layout is { } present)
        {
            if (present.Version == next.Version && kept.AsSpan().SequenceEqual(json))
            {
                // The map is already committed; this process has not received it yet.
                return null;
            }

            if (present.Version > editedFrom)
            {
                return new MapAnswer(MapResult.Outdated, present.Version, next.Version, []);
            }

            if (present.Version == editedFrom && LayoutChangeRules.Check(present, next) is [_, ..] changes)
            {
                return new MapAnswer(MapResult.Invalid, present.Version, next.Version, changes);
            }
        }

        SettingResult put = await settings.PutAsync(SettingName, Encode(json), setting?.Version ?? 0, token);
        return put.Error switch
        {
            MetadataError.None => null,
            MetadataError.PreconditionFailed => new MapAnswer(
                MapResult.Outdated, mapStore.Live.Current.Layout.Version, next.Version, []),
            MetadataError.TooLarge => new MapAnswer(
                MapResult.Invalid, mapStore.Live.Current.Layout.Version, next.Version, ["the map is too long"]),
            _ => Unavailable($"{put.Error}; whether the map was changed is not known"),
        };
    }

    private async ValueTask PublishAsync(ulong present, CancellationToken token)
    {
        long version = mapStore.Live.Current.Layout.Version;
        SettingResult put = await settings.PutAsync(SettingName, Encode(mapStore.Json), present, token);
        switch (put.Error)
        {
            case MetadataError.None:
                Log.MapPublished(logger, version);
                break;
            case MetadataError.PreconditionFailed:
                // Another process wrote first; its change will arrive here.
                break;
            case MetadataError.TooLarge:
                Log.MapRefused(logger, "This process", "it is too long for a setting");
                break;
            default:
                throw new IOException($"the metadata store does not take the cluster map: {put.Error}");
        }
    }

    private MapAnswer Unavailable(string fault) => new(
        MapResult.Unavailable,
        mapStore.Live.Current.Layout.Version,
        0,
        [$"the metadata store, where the map is kept, does not answer: {fault}"]);
}
