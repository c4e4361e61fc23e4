using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.Text;

namespace Ambry.Host;

/// <summary>
/// The `--help` of commands whose full list would bury what most people need. It hides no symbol, so completion and
/// suggestions still know every name. `ambryctl` compiles this file too. Stateless.
/// </summary>
/// <param name="render">Gets the command and the width. Null selects the parser's own help.</param>
internal sealed class ShortHelp(HelpAction full, Func<Command, int, string?> render) : SynchronousCommandLineAction
{
    private const int WidthMin = 60;
    private const int WidthMax = 120;

    public override bool ClearsParseErrors => true;

    public static void Install(RootCommand root, Func<Command, int, string?> render)
    {
        HelpOption help = root.Options.OfType<HelpOption>().Single();
        help.Action = new ShortHelp((HelpAction)help.Action!, render);
    }

    /// <summary>A name, and beside it a text that wraps within its column.</summary>
    public static string Row(string name, int nameWidth, string text, int width)
    {
        var row = new StringBuilder($"  {name.PadRight(nameWidth)} ");
        (int indent, int lineStart) = (row.Length, 0);
        foreach (string word in text.Split(' '))
        {
            if (row.Length - lineStart > indent && row.Length - lineStart + 1 + word.Length > width)
            {
                lineStart = row.Append('\n').Length;
                row.Append(' ', indent);
            }

            row.Append(' ').Append(word);
        }

        return row.Append('\n').ToString();
    }

    public override int Invoke(ParseResult parseResult)
    {
        if (render(parseResult.CommandResult.Command, Math.Clamp(full.MaxWidth, WidthMin, WidthMax)) is not { } text)
        {
            return full.Invoke(parseResult);
        }

        parseResult.InvocationConfiguration.Output.Write(text);
        return 0;
    }
}
