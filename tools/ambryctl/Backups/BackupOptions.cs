using System.CommandLine;
using Ambry.Control.Access;

namespace Ambry.Control.Backups;

/// <summary>The options that open a backup's target.</summary>
internal static class BackupOptions
{
    public static readonly Option<string> Key =
        GivenSecret.CreateOption("--key", "KEY", $"The backup's key, an age identity; {GivenSecret.Forms}.");

    public static readonly Option<string> AccessKey = Text("--access-key", "KEY", "The access key at the target.");

    public static readonly Option<string> SecretKey =
        GivenSecret.CreateOption("--secret-key", "SECRET", $"Its secret key; {GivenSecret.Forms}.");

    public static readonly Option<FileInfo> TargetCa = new Option<FileInfo>("--target-ca")
    {
        Description = "PEM certificates that the target's certificate must lead to.",
        HelpName = "FILE",
    }.AcceptExistingOnly();

    public static Option<string> Text(string name, string helpName, string description) =>
        new(name) { Description = description, HelpName = helpName };

    /// <summary>Reads beyond the first line, because age-keygen writes comments before the key.</summary>
    public static string? ReadKey(ParseResult parsed) => parsed.GetValue(Key) switch
    {
        ['@', .. var path] => File.ReadAllText(path),
        "-" => ReadAfterComments(Console.In),
        var given => given,
    };

    public static string? ReadAuthority(ParseResult parsed) =>
        parsed.GetValue(TargetCa) is { } file ? File.ReadAllText(file.FullName) : null;

    private static string ReadAfterComments(TextReader input)
    {
        while (input.ReadLine()?.TrimStart('\uFEFF').Trim() is { } line)
        {
            if (line is not ("" or ['#', ..]))
            {
                return line;
            }
        }

        throw new UsageException("standard input has no line with the key.");
    }
}
