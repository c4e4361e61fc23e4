namespace Ambry.Control.Access;

/// <summary>
/// Reads a secret argument. Every local user can see the command line, so @FILE or - (a line of standard input) is
/// safer than a literal. Stateless.
/// </summary>
internal static class GivenSecret
{
    /// <summary>The help text for these forms.</summary>
    public const string Forms = "@FILE reads it from a file, - from standard input";

    /// <summary>A value that begins with @ but names no file is literal: tokens and keys may begin with @.</summary>
    /// <exception cref="UsageException">The given source holds no secret.</exception>
    public static string? Read(string? given, TextReader input)
    {
        if (given == "-")
        {
            return input.ReadLine()?.Trim() is { Length: > 0 } line
                ? line
                : throw new UsageException("standard input has no line with the secret.");
        }

        if (given is not ['@', .. var path] || !File.Exists(path))
        {
            return given;
        }

        using var file = new StreamReader(path);
        return file.ReadLine()?.Trim() is { Length: > 0 } first
            ? first
            : throw new UsageException($"{path} has no secret in its first line.");
    }
}
