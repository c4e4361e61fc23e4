using Ambry.Gateway.Scanning;

namespace Ambry.Configuration;

/// <summary>The configuration keys of upload checks.</summary>
internal static class ScanSettings
{
    public static readonly SettingsKey<IReadOnlyList<string>> ScannersKey = SettingsKeys.TextList(
        "scan.scanners",
        "`NAME=URL`",
        "The scanners that [upload checks](upload-checks.md) may use. All gateways need the same names.") with
    {
        Flag = "--scanner",
    };

    /// <summary>The default is that of Debian's clamd, for both its stream and its files.</summary>
    public static readonly SettingsKey<long> BytesMaxKey = SettingsKeys.Bytes(
        "scan.bytesMax", "25MiB", "1KiB", null, "The largest content that every scanner reads whole.");

    /// <summary>The default ends before the 60 s after which the AWS SDKs and most proxies give up.</summary>
    public static readonly SettingsKey<TimeSpan> TimeoutKey = SettingsKeys.Duration(
        "scan.timeout", "45s", "1s", "1h", "The longest wait for a scanner to take content or to give its verdict.");

    public static readonly SettingsKey<int> ConnectionsMaxKey = SettingsKeys.Number(
        "scan.connectionsMax", 256, 1, 10_000, "The most concurrent checks of one scanner. One bucket gets half.");

    public static readonly SettingsKey<IReadOnlyList<string>> EicarRequiredKey = SettingsKeys.TextList(
        "scan.eicarRequired",
        "names from `scan.scanners`",
        "Scanners that are unavailable while they pass the EICAR test file, even if they have never found it.");

    public static readonly SettingsKey<IReadOnlyList<string>> EicarExemptKey = SettingsKeys.TextList(
        "scan.eicarExempt", "names from `scan.scanners`", "Scanners that are not tested with the EICAR file.");

    /// <summary>Each test is a finding in the scanner's own log, which speaks against a shorter default.</summary>
    public static readonly SettingsKey<TimeSpan> TestIntervalKey = SettingsKeys.Duration(
        "scan.testInterval", "1m", "1s", "1d", "The time between two tests of each scanner.");

    public static readonly SettingsKey<string> HandleScannerKey = SettingsKeys.Text(
        "handle.scanner", null, "a name from `scan.scanners`", "Checks all uploads of the handle API.");

    public static readonly SettingsKey<bool> HandleUnavailableKey = SettingsKeys.Switch(
        "handle.scanAcceptUnavailable", false, "Accepts blobs unscanned while that scanner is unavailable.");

    public static readonly SettingsKey<bool> HandleTooLargeKey = SettingsKeys.Switch(
        "handle.scanAcceptTooLarge", false, "Accepts blobs unscanned if they are too large for that scanner.");

    public static ScanOptions Read(SettingsReader settings)
    {
        var scanners = new List<ScannerAddress>();
        foreach (string text in settings.Get(ScannersKey)!)
        {
            if (!ScannerAddress.TryParse(text, out ScannerAddress? address))
            {
                settings.AddFault(
                    ScannersKey.Name,
                    "each must be NAME=clamd://HOST[:PORT], NAME=clamd:///SOCKET or NAME=icap://HOST[:PORT]/SERVICE, "
                    + $"with a name of up to {ScannerAddress.NameLengthMax} letters, digits, - and _");
            }
            else if (scanners.Exists(other => other.Name == address.Name))
            {
                settings.AddFault(ScannersKey.Name, $"has two scanners named {address.Name}");
            }
            else
            {
                scanners.Add(address);
            }
        }

        if (settings.Get(HandleScannerKey) is { } name && !scanners.Exists(scanner => scanner.Name == name))
        {
            settings.AddFault(HandleScannerKey.Name, $"must be a name from {ScannersKey.Name}");
        }

        return new(scanners, settings.Get(BytesMaxKey), settings.Get(TimeoutKey), settings.Get(ConnectionsMaxKey))
        {
            EicarRequired = ReadNames(EicarRequiredKey, taken: []),
            EicarExempt = ReadNames(EicarExemptKey, taken: settings.Get(EicarRequiredKey)!),
            TestInterval = settings.Get(TestIntervalKey),
        };

        IReadOnlyList<string> ReadNames(SettingsKey<IReadOnlyList<string>> key, IReadOnlyList<string> taken)
        {
            foreach (string wrong in settings.Get(key)!.Except(scanners.Select(one => one.Name).Except(taken)))
            {
                string why = taken.Contains(wrong) ? $"also in {EicarRequiredKey.Name}" : $"not in {ScannersKey.Name}";
                settings.AddFault(key.Name, $"{wrong} is {why}");
            }

            return settings.Get(key)!;
        }
    }

    /// <summary>Null if the uploads of the handle API are not checked.</summary>
    public static ScanRule? ReadHandleRule(SettingsReader settings)
    {
        if (settings.Get(HandleScannerKey) is { } scanner)
        {
            return new ScanRule(scanner, settings.Get(HandleUnavailableKey), settings.Get(HandleTooLargeKey));
        }

        foreach (var key in new[] { HandleUnavailableKey, HandleTooLargeKey }.Where(settings.Get))
        {
            settings.AddFault(key.Name, $"means nothing without {HandleScannerKey.Name}");
        }

        return null;
    }
}
