using System.CommandLine;
using System.CommandLine.Parsing;

namespace Ambry.Configuration;

/// <summary>The arguments of `minio server`.</summary>
internal static class MinioFlags
{
    public static readonly Argument<string[]> Folders = new("DIR")
    {
        Description = "Folder that holds everything; made when missing. docs/minio.md lists the MINIO_ variables.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    public static readonly Option<string?> Address = new("--address")
    {
        Description = "Where S3 clients connect; :9000 by default, which is every address.",
        HelpName = "[HOST]:PORT",
    };

    public static readonly Option<string?> ConsoleAddress = new("--console-address")
    {
        Description = "Where operators connect with the admin token; by default the next port, on the loopback.",
        HelpName = "[HOST]:PORT",
    };

    public static readonly Option<string?> CertsDir = new("--certs-dir", "-S")
    {
        Description = "Folder with public.crt and private.key, which turn on TLS; ~/.minio/certs by default.",
        HelpName = "DIR",
    };

    public static readonly Option<bool> Quiet = new("--quiet") { Description = "Print no banner." };

    /// <summary>Both ask for what is always so: logs without bucket and key, and ETags that are MD5 digests.</summary>
    private static readonly Option<bool> Satisfied = new("--anonymous", "--compat") { Hidden = true };

    /// <summary>The flags that have no effect here, each with the reason.</summary>
    private static readonly (Option Flag, string Reason)[] Unsupported =
    [
        (new Option<bool>("--json") { Hidden = true }, "the log is plain text"),
        (new Option<bool>("--no-compat") { Hidden = true }, "ETags are always computed"),
        (new Option<string>("--config-dir", "-C") { Hidden = true }, "certificates are read from --certs-dir"),
        (new Option<string[]>("--ftp") { Hidden = true }, "there is no FTP server"),
        (new Option<string[]>("--sftp") { Hidden = true }, "there is no SFTP server"),
    ];

    private static readonly Option[] All =
        [Address, ConsoleAddress, CertsDir, Quiet, Satisfied, .. Unsupported.Select(row => row.Flag)];

    public static void AddTo(Command command)
    {
        command.Add(Folders);
        Array.ForEach(All, command.Add);
    }

    /// <summary>The name of one of these flags on the command line; null when there is none.</summary>
    public static string? FindGiven(CommandResult result) =>
        Array.Find(All, flag => result.GetResult(flag) is { Implicit: false })?.Name;

    /// <summary>One line for each given flag that has no effect.</summary>
    public static IEnumerable<string> FindUnsupported(ParseResult parsed) => Unsupported
        .Where(row => parsed.GetResult(row.Flag) is { Implicit: false })
        .Select(row => $"{row.Flag.Name} has no effect: {row.Reason}.");

    public static string NameOf(SettingsKey key) =>
        key == S3Settings.Listen ? Address.Name
        : key == ServerSettings.Admin ? ConsoleAddress.Name
        : key.Flag;
}
