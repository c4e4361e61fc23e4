using System.Globalization;
using System.Text.RegularExpressions;

namespace Ambry.Configuration;

/// <summary>Translates MinIO's time limit for unfinished uploads.</summary>
internal static partial class MinioUploadExpiry
{
    private const string Variable = "MINIO_API_STALE_UPLOADS_EXPIRY";

    public static void Read(SettingsReader settings, MinioVariables variables)
    {
        if (variables.Find(Variable) is not { } text)
        {
            return;
        }

        double seconds = Duration().Match(text).Groups[1].Captures.Sum(part =>
            double.Parse(part.ValueSpan[..^1], CultureInfo.InvariantCulture)
            * part.Value[^1] switch { 'd' => 86_400, 'h' => 3_600, 'm' => 60, _ => 1 });
        if (seconds is < 1 or > 36_500 * 86_400.0)
        {
            settings.Warnings.Add($"{Variable} has no effect: it must be like 24h or 1h30m, from 1s to 100 years.");
            return;
        }

        var expiry = TimeSpan.FromSeconds(Math.Ceiling(seconds));
        settings.Set(S3Settings.AbandonedUploadsAfter, expiry, SettingsOrigin.Variable(Variable));
    }

    [GeneratedRegex(@"^([0-9]+(?:\.[0-9]+)?[dhms])+$")]
    private static partial Regex Duration();
}
