using System.Net.Sockets;
using System.Text.Json;
using System.Xml;
using Ambry.S3.Client;

namespace Ambry.Mc;

/// <summary>
/// Reads a command line as MinIO's client does: flags stand anywhere, with one dash or two. A verb or flag that this
/// program lacks is an error, so that no script goes on as if it had worked.
/// </summary>
internal static class CommandLine
{
    private const string GlobalFlags =
        "quiet|q json insecure no-color disable-pager|dp debug config-dir|C= help|h version|v";

    private static readonly Verb[] Verbs =
    [
        .. AliasVerbs.All, .. BucketVerbs.All, .. AnonymousVerbs.All, .. ObjectVerbs.All, .. CopyVerb.All,
        .. MirrorVerb.All, .. ShareVerbs.All, .. EventVerbs.All, .. LifecycleVerbs.All, .. AdminVerbs.All,
        .. ServerVerbs.All,
    ];

    public static async Task<int> RunAsync(string[] words, Terminal terminal)
    {
        var output = new Output(terminal, IsJson: false);
        try
        {
            // The verb's own flags follow it, so this pass needs only the global ones.
            (List<string> plain, ILookup<string, string> flags) = Parse(words, GlobalFlags, isStrict: false);
            output = new(terminal, Invocation.IsOn(flags["json"].LastOrDefault() ?? terminal.Variable("MC_JSON")));
            await DispatchAsync(words, plain, flags.Contains("help"), output);
            return 0;
        }
        catch (Exception fault) when (fault is CommandException or S3ClientException or HttpRequestException
            or SocketException or IOException or UnauthorizedAccessException or JsonException or TaskCanceledException
            or XmlException)
        {
            output.Fail(fault, isFatal: true);
            return 1;
        }
    }

    private static async Task DispatchAsync(string[] words, List<string> plain, bool wantsHelp, Output output)
    {
        (Verb? verb, int length) = Verbs
            .SelectMany(one => one.Names.Split(',').Select(name => (Verb: one, Words: name.Split(' '))))
            .Where(one => plain.Take(one.Words.Length).SequenceEqual(one.Words))
            .Select(one => (one.Verb, one.Words.Length)).OrderByDescending(one => one.Length).FirstOrDefault();
        if (wantsHelp || plain.Count == 0)
        {
            await output.Terminal.Output.WriteLineAsync(
                $"mc of Ambry.S3 {typeof(Verb).Assembly.GetName().Version!.ToString(3)}: a part of MinIO's client.\n"
                + string.Join('\n', (verb is null ? Verbs : [verb]).Select(one => $"  {UsageOf(one)}")));
            return;
        }

        if (verb is null)
        {
            string name = string.Join(' ', plain.Take(3).TakeWhile((_, i) => i == 0 || IsGroup(plain.Take(i))));
            throw new CommandException($"'mc {name}' is missing in this mc. 'mc --help' lists what it has.");
        }

        (plain, ILookup<string, string> flags) = Parse(words, $"{GlobalFlags} {verb.Flags}", isStrict: true);
        using var invocation = new Invocation(plain[length..], flags, output);
        if (!verb.Takes(plain.Count - length))
        {
            throw new CommandException($"Usage: {UsageOf(verb)}");
        }

        await verb.Run(invocation);
    }

    private static bool IsGroup(IEnumerable<string> words) =>
        Verbs.Any(verb => $",{verb.Names}".Contains($",{string.Join(' ', words)} ", StringComparison.Ordinal));

    private static string UsageOf(Verb verb) => $"mc {verb.Name} {verb.Usage}" + string.Concat(
        verb.Flags.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(flag => $" [--{flag.TrimEnd('=').Split('|')[0]}{(flag.EndsWith('=') ? " VALUE" : "")}]"));

    private static (List<string> Plain, ILookup<string, string> Flags) Parse(
        string[] words, string known, bool isStrict)
    {
        (List<string> plain, List<(string Name, string Value)> flags) = ([], []);
        for (int i = 0; i < words.Length; i++)
        {
            if (words[i] == "--")
            {
                plain.AddRange(words[(i + 1)..]);
                break;
            }

            if (words[i] is not ['-', _, ..])
            {
                plain.Add(words[i]);
                continue;
            }

            string[] given = words[i].TrimStart('-').Split('=', 2);
            if (known.Split(' ').FirstOrDefault(one => one.TrimEnd('=').Split('|').Contains(given[0])) is { } flag)
            {
                string value = given is [_, var joined] ? joined
                    : !flag.EndsWith('=') ? "true"
                    : ++i < words.Length ? words[i]
                    : throw new CommandException($"The flag --{given[0]} needs a value.");
                flags.Add((flag.TrimEnd('=').Split('|')[0], value));
            }
            else if (isStrict)
            {
                throw new CommandException($"The flag --{given[0]} is missing in this mc.");
            }
        }

        return (plain, flags.ToLookup(flag => flag.Name, flag => flag.Value));
    }
}
