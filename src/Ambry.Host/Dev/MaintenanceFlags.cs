using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Ambry.Configuration;

namespace Ambry.Host.Dev;

/// <summary>The flags of `ambry dev` for automatic backups and garbage scans.</summary>
internal static class MaintenanceFlags
{
    public static readonly Option<TimeSpan?> BackupInterval = Create(MaintenanceSettings.BackupIntervalKey);
    public static readonly Option<int?> BackupsKept = Create(MaintenanceSettings.BackupsKeptKey);
    public static readonly Option<TimeSpan?> ScanInterval = Create(MaintenanceSettings.ScanIntervalKey);
    public static readonly Option<int?> ScanRate = Create(MaintenanceSettings.ScanRateKey);

    public static MaintenanceSettings Read(ParseResult parsed, MaintenanceSettings defaults) => new()
    {
        BackupInterval = parsed.GetValue(BackupInterval) ?? defaults.BackupInterval,
        BackupsKept = parsed.GetValue(BackupsKept) ?? defaults.BackupsKept,
        ScanInterval = parsed.GetValue(ScanInterval) ?? defaults.ScanInterval,
        ScanRate = parsed.GetValue(ScanRate) ?? defaults.ScanRate,
    };

    /// <summary>The key's own parser checks the value, so the flag and the key have the same range.</summary>
    private static Option<T?> Create<T>(SettingsKey<T> key)
        where T : struct => new(DevFlags.NameOf(key))
        {
            Description = $"{key.Meaning} [default: {key.Default!.Trim('"')}]",
            HelpName = key.Type.ToUpperInvariant(),
            CustomParser = argument =>
            {
                string text = argument.Tokens[0].Value;
                JsonElement element = long.TryParse(text, CultureInfo.InvariantCulture, out long number)
                    ? JsonSerializer.SerializeToElement(number)
                    : JsonSerializer.SerializeToElement(text);
                if (!key.Parse(element, out T value, out string fault))
                {
                    argument.AddError($"{DevFlags.NameOf(key)}: {fault}.");
                }

                return value;
            },
        };
}
