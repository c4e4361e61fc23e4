#pragma warning disable RS0030 // The operator's own files.
using System.CommandLine;
using Ambry.Backup;
using Ambry.Backup.Format;
using Ambry.Backup.Restore;
using Ambry.Backup.Targets;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Protocol;
using Ambry.S3.Client;

namespace Ambry.Host.Backups;

/// <summary>The arguments that name a target, its key and one backup in it.</summary>
internal static class BackupArguments
{
    private const string Forms = "@FILE reads it from a file, - from standard input";

    private static readonly Argument<string> Target =
        new("TARGET") { Description = "https://HOST/BUCKET/PREFIX, or a folder." };

    private static readonly Option<string> Key =
        new("--key") { Description = $"The backup's key; {Forms}.", HelpName = "KEY", Required = true };

    private static readonly Option<string> AccessKey =
        new("--access-key") { Description = "The access key at the target.", HelpName = "KEY" };

    private static readonly Option<string> SecretKey =
        new("--secret-key") { Description = $"Its secret key; {Forms}.", HelpName = "SECRET" };

    private static readonly Option<string> TargetCa = new("--target-ca")
    {
        Description = "PEM certificates that the target's certificate must lead to.",
        HelpName = "FILE",
    };

    private static readonly Option<string> At = new("--at")
    {
        Description = "Take the last backup up to this time, such as 2027-01-31T12:00Z. By default the newest.",
        HelpName = "TIME",
    };

    /// <summary>Adds the arguments to a verb, before the verb's own.</summary>
    public static Command Verb(string name, string description)
    {
        var command = new Command(name, description) { Target, Key, AccessKey, SecretKey, TargetCa, At };
        command.Validators.Add(result =>
        {
            if (result.GetResult(AccessKey) is null != result.GetResult(SecretKey) is null)
            {
                result.AddError($"{AccessKey.Name} and {SecretKey.Name} go together.");
            }

            if (result.GetResult(At)?.Tokens is [{ Value: var text }] && BackupChoice.ParseTime(text) is null)
            {
                result.AddError($"{At.Name} takes a time such as 2027-01-31T12:00Z.");
            }
        });
        return command;
    }

    /// <summary>Reads standard input if the key is there, so call it once, and before the address.</summary>
    public static BackupKey ReadKey(ParseResult parsed) =>
        BackupKey.TryParse(ReadSecret(parsed.GetRequiredValue(Key)), out BackupKey? key, out string? problem)
            ? key
            : throw new BackupException(BackupFault.WrongKey, problem);

    /// <inheritdoc cref="ReadKey"/>
    public static TargetAddress ReadAddress(ParseResult parsed)
    {
        var address = new TargetAddress(
            parsed.GetRequiredValue(Target),
            parsed.GetValue(AccessKey) is { } access
                ? new S3Keys(access, ReadSecret(parsed.GetValue(SecretKey)!).Split('\n')[0].Trim())
                : null,
            parsed.GetValue(TargetCa) is { } file ? File.ReadAllText(file) : null);
        return address.IsFolder ? address with { Location = Path.GetFullPath(address.Location) } : address;
    }

    public static DateTimeOffset? ReadTime(ParseResult parsed) =>
        parsed.GetValue(At) is { } text ? BackupChoice.ParseTime(text) : null;

    /// <summary>Uses the proxy that the environment names.</summary>
    public static async Task<IBackupTarget> OpenAsync(TargetAddress address, CancellationToken token)
    {
        SettingsReader settings =
            await SettingsLayers.ReadAsync(ServerMode.Dev, null, Environment.GetEnvironmentVariable, token);
        return await address.OpenAsync(
            TargetUse.Read, 0, SystemFiles.Instance, OutboundSettings.Read(settings), TimeProvider.System, token);
    }

    /// <summary>Returns the newest finished backup up to --at, and prints which it is and how it falls short.</summary>
    /// <returns>With an objection if the backup may stand in for a later one that is damaged.</returns>
    public static async Task<(BackupManifest Manifest, string? Objection)> ChooseAsync(
        ParseResult parsed, BackupRepository repository, CancellationToken token)
    {
        DateTimeOffset? at = ReadTime(parsed);
        BackupChoice choice = await BackupChoice.FindAsync(repository, at, token);
        (BackupSummary? chosen, var passedOver) = choice;
        await (choice.Doubt is { } doubt ? ProcessLife.PrintErrorAsync(doubt) : Task.CompletedTask);
        foreach (BackupException lost in passedOver)
        {
            await ProcessLife.PrintErrorAsync($"a newer backup is passed over. {lost.Message}");
        }

        if (chosen is null)
        {
            string until = at is null ? "" : $" up to {Show(at.Value)}";
            throw new BackupException(BackupFault.Missing, $"{repository.Target.Name} has no finished backup{until}.");
        }

        string marks = (chosen.Marks.IsInexact ? ", inexact" : "") + (chosen.Marks.IsIncomplete ? ", incomplete" : "");
        Console.Out.WriteLine($"Backup {chosen.Id} of {Show(chosen.Moment)}{marks}");
        foreach (PlainText note in chosen.Marks.Notes)
        {
            Console.Out.WriteLine($"  {note}");
        }

        BackupManifest manifest = await repository.ReadManifestAsync(chosen.Id, token);
        var survey = await PackSurvey.TakeAsync(
            repository, manifest, PackSurvey.QuickLimit, TimeProvider.System, token);
        if (survey.Warning is { } warning)
        {
            await ProcessLife.PrintErrorAsync(warning);
        }

        return (manifest, choice is { IsNextUnreadable: true, IsNamed: false }
            ? $"the files are those of an earlier backup, because a later one is damaged; --at {Show(chosen.Moment)} "
                + "asks for the earlier one."
            : null);
    }

    private static string Show(DateTimeOffset time) => $"{time.UtcDateTime:s}Z";

    private static string ReadSecret(string given)
    {
        if (given != "-")
        {
            return given is ['@', _, ..] ? File.ReadAllText(given[1..]) : given;
        }

        // The output of age-keygen begins with comments.
        string? line;
        do
        {
            line = Console.In.ReadLine()?.TrimStart('\uFEFF');
        }
        while (line is "" or ['#', ' ', ..]);

        return line ?? "";
    }
}
