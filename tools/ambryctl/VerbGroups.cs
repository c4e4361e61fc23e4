using System.CommandLine;
using System.Text;
using Ambry.Host;

namespace Ambry.Control;

/// <summary>Orders the first words by task, for `ambryctl --help` and docs/operations/commands.md. Pure.</summary>
internal static class VerbGroups
{
    /// <summary>Within a group, the most needed verb comes first.</summary>
    public static readonly IReadOnlyList<(string Task, string[] Verbs)> All =
    [
        ("See how the store is doing", ["status", "health", "usage", "jobs", "workers"]),
        ("Back up and recover", ["undo", "backup", "mapping"]),
        ("Manage disks, machines and sites", ["cluster", "disk", "tier", "compact", "site", "cert"]),
        (
            "Manage buckets and objects",
            ["bucket", "find", "import", "lifecycle", "inventory", "cors", "cache", "scan"]),
        (
            "Manage people, keys and limits",
            ["user", "credential", "session", "access", "ldap", "kms", "quota", "rate-limit"]),
        ("Watch requests", ["log", "trace", "top"]),
        ("Send events and copies", ["target", "replication", "feed"]),
        ("Check the data", ["audit", "verify", "canary", "dump"]),
    ];

    /// <summary>Returns null for a command below the root.</summary>
    public static string? Render(Command command, int width)
    {
        if (command is not RootCommand)
        {
            return null;
        }

        var help = new StringBuilder($"{command.Description}\n\nUsage: ambryctl COMMAND [options]\n");
        int nameWidth = command.Subcommands.Max(verb => verb.Name.Length);
        foreach ((string task, string[] verbs) in All)
        {
            help.Append('\n').Append(task).Append(":\n");
            foreach (Command verb in verbs.SelectMany(name => command.Subcommands.Where(one => one.Name == name)))
            {
                string firstSentence = verb.Description!.Split(". ")[0].TrimEnd('.') + ".";
                help.Append(ShortHelp.Row(verb.Name, nameWidth, firstSentence, width));
            }
        }

        return help.Append("""

            'ambryctl COMMAND --help' has a command's options, and 'ambryctl --version' the
            release. A command asks the server at 127.0.0.1:9001, or at --admin HOST:PORT.

            """).ToString();
    }
}
