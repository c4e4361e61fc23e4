using System.CommandLine;
using System.CommandLine.Parsing;
using Ambry.Configuration;

namespace Ambry.Host.Dev;

/// <summary>The flags of `ambry dev` for lifecycle rules.</summary>
internal static class LifecycleFlags
{
    public static readonly Option<int> Rate = new(DevFlags.NameOf(ServerSettings.S3LifecycleRate))
    {
        Description = ServerSettings.S3LifecycleRate.Meaning,
        HelpName = "NUMBER",
        DefaultValueFactory = _ => ServerSettings.S3LifecycleRate.Absent,
        CustomParser = ParseRate,
    };

    public static readonly Option<TimeSpan?> Day = new(DevFlags.NameOf(ServerSettings.S3LifecycleDay))
    {
        Description = ServerSettings.S3LifecycleDay.Meaning,
        HelpName = "DURATION",
        CustomParser = ParseDay,
    };

    private static int ParseRate(ArgumentResult argument)
    {
        if (!int.TryParse(argument.Tokens[0].Value, out int rate) || rate < 0)
        {
            argument.AddError($"{Rate.Name}: not a number of 0 or more.");
        }

        return rate;
    }

    private static TimeSpan? ParseDay(ArgumentResult argument)
    {
        if (!Quantity.TryParseDuration(argument.Tokens[0].Value, out var day) || day.TotalSeconds is < 1 or > 86_400)
        {
            argument.AddError($"{Day.Name}: not a duration from 1s to 1d.");
        }

        return day;
    }
}
