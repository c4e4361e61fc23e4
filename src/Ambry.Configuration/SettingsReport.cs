using System.Collections;
using Ambry.Handles;
using Ambry.Network;
using Ambry.Protocol;

namespace Ambry.Configuration;

/// <summary>Reports the effective configuration, without secrets. Pure.</summary>
internal static class SettingsReport
{
    private static readonly SettingsKey[] Secrets =
        [ServerSettings.AdminToken, ServerSettings.AdminTokens, ServerSettings.HandleKey, ServerSettings.HandleKeys];

    public static bool IsSecret(SettingsKey key) => Secrets.Contains(key);

    /// <summary>A line for each key that has a value, from the file or by default.</summary>
    public static IEnumerable<string> Lines(SettingsReader file)
    {
        foreach (SettingsKey key in ServerSettings.All)
        {
            if (file.Find(key) is { } given)
            {
                PlainText value = IsSecret(key) ? "(set)" : Format(given);
                yield return $"{key.Name} = {value}";
            }
            else if (key == ServerSettings.RouterMemory || key == ServerSettings.MetadataCache)
            {
                long bytes = MemoryBudget.OfProcess.DefaultOf((SettingsKey<long>)key);
                yield return $"{key.Name} = {Format(bytes)} (by default)";
            }
            else if (key.Default is { } usual)
            {
                yield return $"{key.Name} = {usual.Trim('"')} (by default)";
            }
        }
    }

    private static string Format(object value) => value switch
    {
        string text => text,
        long bytes => Quantity.Format(bytes),
        TimeSpan duration => Quantity.Format(duration),
        bool or Enum => Lower(value.ToString()!),
        ListenAddress address => $"{address.Host}:{address.Port}",
        PeerRoute route => $"{route.To} via {route.Via}",
        HandleAccount account => account.Name,
        IEnumerable items => string.Join(", ", items.Cast<object>().Select(Format)),
        _ => value.ToString() ?? "",
    };

    // Converts to the file's camel case: "leaderBased".
    private static string Lower(string word) => char.ToLowerInvariant(word[0]) + word[1..];
}
