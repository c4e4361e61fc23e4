using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Access;
using Ambry.Control.Cluster;
using static Ambry.Control.Backups.BackupOptions;

namespace Ambry.Control.Backups;

/// <summary>`ambryctl backup add`.</summary>
internal static class AddBackupCommand
{
    private static readonly Argument<string> Name = new("NAME") { Description = "Letters, digits, - and _." };

    private static readonly Argument<string> Target = new("TARGET")
    {
        Description = "https://HOST/BUCKET[/PREFIX], or a folder on the server below one of its backup.folders.",
    };

    private static readonly Option<string> NewKey =
        Text("--new-key", "FILE", "Make a key and write it to this new file. Nothing restores without it.");

    private static readonly Option<string> Every = Text(
        "--every", "DURATION", $"The time between runs; {FullBackupApi.EveryDefault} by default, 0s for no schedule.");

    private static readonly Option<string> Keep = Text(
        "--keep", "LIST", $"The days, weeks and months that keep a run; {FullBackupApi.KeepDefault} by default.");

    private static readonly Option<string> Lock =
        Text("--lock", "DURATION", "Protect each run with the target's object lock, in compliance mode; 0s for none.");

    private static readonly Option<string> Bandwidth =
        Text("--bandwidth", "SIZE", "Copy at most this much each second, such as 20MiB.");

    private static readonly Option<string[]> Waive = new("--waive")
    {
        Description = "'handles' accepts that the blobs of the handle API are not saved.",
        HelpName = "KIND",
    };

    private static readonly Option<bool> TakeOver = new("--take-over")
    {
        Description = "Continue the runs of another store, or those from before a rollback. Stop that store first.",
    };

    public static Command Create(ControlStreams io)
    {
        var command = new Command("add", "Add a backup, or change its options. It can read everything.")
        {
            Name, Target, Key, NewKey, AccessKey, SecretKey, TargetCa, Every, Keep, Lock, Bandwidth, Waive, TakeOver,
            AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        string? file = parsed.GetValue(NewKey);
        if ((file is null) == (parsed.GetValue(Key) is null))
        {
            throw new UsageException("give either --new-key FILE or --key @FILE.");
        }

        if (Path.Exists(file))
        {
            throw new UsageException($"{file} exists. To use the key in it, give --key @{file}.");
        }

        AddBackupRequest request = ToRequest(parsed);
        using AdminTarget target = AdminTarget.Of(parsed, io);
        if (file is not null)
        {
            // The key is on the disk before any backup needs it.
            request = request with { Key = (await target.CallAsync(FullBackupApi.CreateKey, new(), token)).Text };
            await SecretFile.WriteAsync(file, request.Key, token);
            io.Error.WriteLine($"the key is in {file}: keep a copy away from this store and its target");
        }

        await target.ReportAsync(FullBackupApi.Add, request, token);
        return 0;
    }

    private static AddBackupRequest ToRequest(ParseResult parsed) =>
        new(parsed.GetValue(Name)!, parsed.GetValue(Target)!, ReadKey(parsed) ?? "")
        {
            AccessKey = parsed.GetValue(AccessKey),
            SecretKey = GivenSecret.Read(parsed.GetValue(SecretKey), Console.In),
            Authority = ReadAuthority(parsed),
            Every = parsed.GetValue(Every),
            Keep = parsed.GetValue(Keep),
            Lock = parsed.GetValue(Lock),
            Bandwidth = parsed.GetValue(Bandwidth),
            Waive = parsed.GetValue(Waive),
            TakeOver = parsed.GetValue(TakeOver),
        };
}
