using System.CommandLine;

namespace Ambry.Control.Access;

/// <summary>
/// Reads a secret argument. Every local user can see the command line, so @FILE or - (a line of standard input) is
/// safer than a literal. Stateless.
/// </summary>
internal static class GivenSecret
{
    /// <summary>The help text for these forms.</summary>
    public const string Forms = "@FILE reads it from a file, - from standard input";

    /// <summary>
    /// Makes an option that takes these forms. A missing file fails the parsing, before the verb does anything.
    /// </summary>
    /// <param name="isToken">Takes a word that looks like no path as the token, which the server then checks.</param>
    public static Option<string> CreateOption(string name, string helpName, string description, bool isToken = false)
    {
        var option = new Option<string>(name) { Description = description, HelpName = helpName };
        option.Validators.Add(result =>
        {
            // The file may be a pipe, which can be read only once.
            if (result.Tokens is [{ Value: ['@', .. var path] }] && !File.Exists(path)
                && !(isToken && MayBeToken(path)))
            {
                result.AddError(
                    $"{name}: there is no file '{path}'. A secret that begins with @ must come from a file or from -.");
            }
        });
        return option;
    }

    /// <exception cref="UsageException">The given source is unreadable or holds no secret.</exception>
    public static string? Read(string? given, TextReader input)
    {
        if (given == "-")
        {
            return input.ReadLine()?.Trim() is { Length: > 0 } line
                ? line
                : throw new UsageException("standard input has no line with the secret.");
        }

        if (given is not ['@', .. var path] || (!File.Exists(path) && MayBeToken(path)))
        {
            return given;
        }

        try
        {
            using var file = new StreamReader(path);
            return file.ReadLine()?.Trim() is { Length: > 0 } first
                ? first
                : throw new UsageException($"{path} has no secret in its first line.");
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new UsageException($"the secret in '{path}' cannot be read: {fault.Message}");
        }
    }

    /// <summary>A token may begin with @, and has at least 16 characters with it.</summary>
    private static bool MayBeToken(string afterAt) => afterAt.Length >= 15 && afterAt.IndexOfAny(['/', '\\']) < 0;
}
