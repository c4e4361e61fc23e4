using System.Collections;
using Ambry.Handles;
using Ambry.Network;
using Ambry.Protocol;
using Ambry.S3.Xml;

namespace Ambry.Configuration;

/// <summary>Reports the effective configuration, without secrets. Pure.</summary>
internal static class SettingsReport
{
    /// <summary>A line for each key that has a value, with its origin unless that is the file.</summary>
    public static IEnumerable<string> Lines(SettingsReader settings)
    {
        foreach (SettingsKey key in ServerSettings.All)
        {
            if (key == IdentitySettings.ProvidersKey && !settings.Has(key.Name)
                && settings.Get(ModeSettings.OpenId) is [_, ..])
            {
                yield return $"{key.Name} = (set) (MINIO_IDENTITY_OPENID_*)";
            }
            else if (settings.Plan.Takes(key) && ValueOf(key, settings) is { } text)
            {
                PlainText value = text;
                SettingsOrigin origin = settings.OriginOf(key.Name) ?? SettingsOrigin.Default;
                yield return $"{key.Name} = {value}{(origin.Layer == SettingsLayer.File ? "" : $" ({origin.Name})")}";
            }
        }
    }

    /// <summary>Null for a key without a value and without a default.</summary>
    public static string? ValueOf(SettingsKey key, SettingsReader settings) =>
        settings.Find(key) is not { } value ? key.Default?.Trim('"') : key.IsSecret ? "(set)" : Format(value);

    private static string Format(object value) => value switch
    {
        string text => text,
        long bytes => Quantity.Format(bytes),
        TimeSpan duration => Quantity.Format(duration),
        bool or Enum => Lower(value.ToString()!),
        ListenAddress address => $"{address.Host}:{address.Port}",
        PeerRoute route => $"{route.To} via {route.Via}",
        HandleAccount account => account.Name,
        OwnershipControls controls => controls.ObjectOwnership,
        IEnumerable items => string.Join(", ", items.Cast<object>().Select(Format)),
        _ => value.ToString() ?? "",
    };

    // Converts to the file's camel case: "leaderBased".
    private static string Lower(string word) => char.ToLowerInvariant(word[0]) + word[1..];
}
