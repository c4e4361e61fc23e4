using System.CommandLine;
using Ambry.ClusterMap;

namespace Ambry.Control.Cluster;

/// <summary>
/// A verb that edits the map: reads it, applies the change, prints the differences and writes it back.
/// </summary>
internal static class EditCommand
{
    /// <summary>Records usage errors, or returns the edit to apply to a map.</summary>
    public delegate Func<ClusterLayout, ClusterLayoutResult> Reader(ParseResult parsed, Faults faults);

    /// <summary>A best-effort precheck: returns why a running cluster cannot apply the edit, or null.</summary>
    public delegate Task<string?> Check(
        ParseResult parsed, ClusterNodes nodes, ClusterLayout from, CancellationToken token);

    public static Command Create(
        ControlStreams io, string name, string description, Reader read, params ReadOnlySpan<Symbol> symbols) =>
        Create(io, name, description, read, check: null, symbols);

    public static Command Create(
        ControlStreams io,
        string name,
        string description,
        Reader read,
        Check? check,
        params ReadOnlySpan<Symbol> symbols)
    {
        var command = new Command(name, description)
        {
            ClusterOptions.Map, ClusterOptions.Admin, ClusterOptions.Token, ClusterOptions.DryRun,
        };
        foreach (Symbol symbol in symbols)
        {
            if (symbol is Argument argument)
            {
                command.Arguments.Add(argument);
            }
            else
            {
                command.Options.Add((Option)symbol);
            }
        }

        command.SetAction((parsed, token) => RunAsync(parsed, io, read, check, token));
        return command;
    }

    private static async Task<int> RunAsync(
        ParseResult parsed, ControlStreams io, Reader read, Check? check, CancellationToken token)
    {
        var faults = new Faults();
        using IMapSource source = ClusterOptions.Source(parsed, io, faults);
        Func<ClusterLayout, ClusterLayoutResult> change = read(parsed, faults);
        faults.ThrowIfAny();
        ClusterLayout from = await source.ReadAsync(token);
        ClusterLayoutResult result = change(from);
        if (result.Layout is not null && check is not null && source.Nodes is { } nodes
            && await check(parsed, nodes, from, token) is { } fault)
        {
            result = new ClusterLayoutResult(null, [fault]);
        }

        return await ApplyAsync(io, source, from, result, parsed.GetValue(ClusterOptions.DryRun), token)
            ? 0
            : ControlLine.Failed;
    }

    /// <summary>Prints the change and, unless this is a dry run, applies it.</summary>
    public static async Task<bool> ApplyAsync(
        ControlStreams io,
        IMapSource source,
        ClusterLayout from,
        ClusterLayoutResult result,
        bool isDryRun,
        CancellationToken token)
    {
        if (result.Layout is not { } to)
        {
            io.Error.WriteLine($"ambryctl: {Faults.Text(result.Faults)}");
            return false;
        }

        IReadOnlyList<string> lines = EditText.Differences(from, to);
        io.Result.Set("version", from.Version);
        io.Result.Set("dryRun", isDryRun);
        io.Result.Append("changes", lines);
        if (lines.Count == 0)
        {
            io.Output.WriteLine($"nothing to change in version {from.Version}");
            return true;
        }

        foreach (string line in lines)
        {
            io.Output.WriteLine(line);
        }

        await EditText.PrintWarningsAsync(to, io.Error);
        if (isDryRun)
        {
            io.Output.WriteLine($"dry run: version {from.Version} would become {to.Version}");
            return true;
        }

        return await source.WriteAsync(from, to, token);
    }
}
