namespace Ambry.Mc;

/// <summary>One command of `mc`.</summary>
/// <param name="Names">The words of the command, then its older names, separated by commas.</param>
/// <param name="Usage">The arguments. Those in brackets are optional, and the last may repeat after "...".</param>
internal sealed record Verb(string Names, string Usage, Func<Invocation, Task> Run)
{
    /// <summary>Separated by blanks. A flag is "name" or "name|short", and takes a value if it ends in "=".</summary>
    public string Flags { get; init; } = "";

    public string Name => Names.Split(',')[0];

    public bool Takes(int count) =>
        count >= Usage.Split(' ').Count(word => word is not ['[', ..])
        && (count <= Usage.Split(' ').Length || Usage.Contains("...", StringComparison.Ordinal));
}

/// <summary>The surroundings of one run.</summary>
internal sealed record Terminal(TextWriter Output, TextWriter Error, Func<string, string?> Variable)
{
    public TextReader Input { get; init; } = TextReader.Null;

    /// <summary>The same input as bytes. A verb reads only one of the two.</summary>
    public Stream Content { get; init; } = Stream.Null;
}

/// <summary>Ends the command with this message and the exit code 1.</summary>
internal sealed class CommandException(string message) : Exception(message);
