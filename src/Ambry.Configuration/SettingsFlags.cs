using System.CommandLine;
using System.CommandLine.Parsing;

namespace Ambry.Configuration;

/// <summary>The layer of the flags, which are generated from the keys. Stateless.</summary>
internal static class SettingsFlags
{
    /// <summary>The longest flag sets the width of the first column of the help.</summary>
    private const int HelpNameLengthMax = 25;

    public static readonly Option<string> Config = new("--config")
    {
        Description = "A JSON file with the keys of docs/configuration.md. Variables and flags override it.",
        HelpName = "FILE",
    };

    public static readonly Option<bool> Check = new("--check")
    {
        Description = "Print the settings, without secrets, and whether they are valid. Start nothing.",
    };

    private static readonly Option<bool> Verbose = new("--verbose", "-v") { Description = "Log every request." };

    /// <summary>Gives a verb the flags of all keys. An invalid value is a usage error.</summary>
    /// <param name="modes">The modes of the verb. The help shows the keys of any, and the defaults of all.</param>
    public static void AddTo(Command command, params ServerMode[] modes)
    {
        SettingsReader[] defaults = [.. modes.Select(mode => new SettingsReader(mode))];
        Array.ForEach<Option>([Config, Check, Verbose, AcceptLossFlag.Option], command.Add);
        foreach (SettingsKey key in ServerSettings.All)
        {
            bool applies = defaults.Any(mode => mode.Plan.Takes(key));
            foreach (string flag in key.Flags)
            {
                command.Add(Create(key, flag, applies && flag == key.Flag ? Describe(key, defaults) : null));
            }
        }

        command.Validators.Add(result =>
        {
            var settings = new SettingsReader(modes[0]);
            ReadKeys(settings, result);
            settings.ApplyPlan();
            settings.Faults.ToList().ForEach(result.AddError);
        });
    }

    public static void Read(SettingsReader settings, ParseResult parsed)
    {
        settings.SetDefault(ModeSettings.Loss, AcceptLossFlag.Read(parsed));
        if (parsed.GetValue(Verbose))
        {
            settings.Set(ServerSettings.LogLevel, LogVerbosity.Debug, SettingsOrigin.Flag(Verbose.Name));
        }

        ReadKeys(settings, parsed.CommandResult);
    }

    public static bool Has(CommandResult result, SettingsKey key) => key.Flags.Any(GivenIn(result).Contains);

    private static ILookup<string, OptionResult> GivenIn(CommandResult result) =>
        result.Children.OfType<OptionResult>().Where(flag => !flag.Implicit).ToLookup(flag => flag.Option.Name);

    private static void ReadKeys(SettingsReader settings, CommandResult result)
    {
        ILookup<string, OptionResult> given = GivenIn(result);
        foreach (SettingsKey key in ServerSettings.All)
        {
            OptionResult[] flags = [.. key.Flags.SelectMany(flag => given[flag])];

            // Scripts pass unset variables, as in --region "$REGION". For other keys, that must not go unnoticed.
            bool mayBeEmpty = key == S3Settings.Region || key == S3Settings.Domains || key == S3Settings.CorsOrigins;
            string[] texts = [.. flags.SelectMany(TextsOf).Where(text => text.Length > 0 || !mayBeEmpty)];
            if (texts.Length > 0)
            {
                settings.Read(key, texts, SettingsOrigin.Flag(flags[^1].Option.Name));
            }
        }
    }

    private static IEnumerable<string> TextsOf(OptionResult flag) =>
        flag is { Option: Option<bool>, Tokens: [] } ? ["true"] : flag.Tokens.Select(token => token.Value);

    /// <param name="description">Null hides the flag.</param>
    private static Option Create(SettingsKey key, string flag, string? description)
    {
        Option option = key is SettingsKey<bool> ? new Option<bool>(flag)
            : key.IsList ? new Option<string[]>(flag)
            : new Option<string>(flag);
        option.Description = description;

        // A shell expands /ssd{1..3} to three words, of which two would otherwise become slow disks.
        option.AllowMultipleArgumentsPerToken = key == TierSettings.FastKey;
        option.Hidden = description is null;
        option.HelpName = key switch
        {
            SettingsKey<bool> => null,
            { IsList: true } => "LIST",
            { Type: "word", Range.Length: <= HelpNameLengthMax } => string.Join('|', key.Range.Split(", ")),
            _ when key.Range.Contains("file", StringComparison.Ordinal) => "FILE",
            _ when key.Range.Contains("folder", StringComparison.Ordinal) => "DIR",
            _ => key.Type.ToUpperInvariant(),
        };
        return option;
    }

    /// <summary>The first sentence of the meaning, and the default if all modes share it.</summary>
    private static string Describe(SettingsKey key, SettingsReader[] modes)
    {
        string text = key.Meaning.Split(". ")[0].TrimEnd('.').Replace("`", "", StringComparison.Ordinal);
        return modes.Select(mode => SettingsReport.ValueOf(key, mode)).Distinct().ToArray() is [{ } usual]
            && usual is not ("[]" or "false")
            ? $"{text}. [default: {usual}]"
            : $"{text}.";
    }
}
