#pragma warning disable RS0030 // Files that an operator wrote, often readable alone: the disk seam opens for writing.
using Ambry.ClusterMap;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Ambry.Node.Credentials;

/// <summary>
/// The text of an access file with the secrets that it names. ambryctl compiles this file too and reads the secrets on
/// the operator's machine, so a request never makes a server read its own files or environment. Immutable.
/// </summary>
/// <param name="Secrets">By "secretKeyFile:PATH" and "secretKeyEnv:NAME".</param>
internal sealed record AccessFileText(string Text, IReadOnlyDictionary<string, string> Secrets)
{
    /// <summary>Enough for an account's 5,000 users with a key each.</summary>
    public const int BytesMax = 2 * 1024 * 1024;

    private const int SecretBytesMax = 4096;
    private const int DepthMax = 64;
    private const string FileField = "secretKeyFile";
    private const string VariableField = "secretKeyEnv";

    private IReadOnlyList<SecretSource> Sources { get; init; } = [];

    /// <param name="known">An earlier result, which saves parsing an unchanged text.</param>
    /// <exception cref="IOException">The file or a secret cannot be read. The message names the cause.</exception>
    public static async Task<AccessFileText> ReadAsync(
        string path, Func<string, string?> variables, AccessFileText? known, CancellationToken token)
    {
        string text = await ReadTextAsync(path, BytesMax, token);
        IReadOnlyList<SecretSource> sources = text == known?.Text ? known.Sources : FindSources(text);
        string folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        var secrets = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach ((long line, string field, string name) in sources)
        {
            try
            {
                secrets[$"{field}:{name}"] = field == FileField
                    ? (await ReadTextAsync(Path.Combine(folder, name), SecretBytesMax, token)).Trim()
                    : variables(name)?.Trim() ?? throw new IOException($"the environment variable {name} is not set");
            }
            catch (IOException fault)
            {
                throw new IOException($"{path}: line {line}: {fault.Message}", fault);
            }
        }

        return new AccessFileText(text, secrets) { Sources = sources };
    }

    public bool IsSame(AccessFileText? other) => Text == other?.Text && !Secrets.Except(other.Secrets).Any();

    public override string ToString() => nameof(AccessFileText);

    /// <summary>Reads pipes too, whose length is unknown.</summary>
    private static async Task<string> ReadTextAsync(string path, int bytesMax, CancellationToken token)
    {
        using var content = new MemoryStream();
        try
        {
            await using FileStream file = File.OpenRead(path);
            byte[] buffer = new byte[SecretBytesMax];
            while (content.Length <= bytesMax && await file.ReadAsync(buffer, token) is > 0 and var count)
            {
                content.Write(buffer, 0, count);
            }
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or ArgumentException)
        {
            string cause = Directory.Exists(path) ? "it is a folder" : fault.Message;
            throw new IOException($"{path} cannot be read: {cause}", fault);
        }

        byte[] bytes = content.ToArray();
        return bytes.Length > bytesMax ? throw new IOException($"{path} has more than {bytesMax} bytes")
            : TextFile.FindFault(TextFile.ToUtf8(bytes).Span) is { } wrong ? throw new IOException($"{path} {wrong}")
            : TextFile.Decode(bytes);
    }

    private static List<SecretSource> FindSources(string text)
    {
        List<SecretSource> sources = [];
        var parser = new Parser(new StringReader(text));
        try
        {
            ParsingEvent? previous = null;
            for (int depth = 0; depth < DepthMax && parser.MoveNext(); depth += previous!.NestingIncrease)
            {
                if (previous is Scalar { Value: FileField or VariableField, IsKey: true } field
                    && parser.Current is Scalar { Value: not "" } name)
                {
                    sources.Add(new SecretSource(name.Start.Line, field.Value, name.Value));
                }

                previous = parser.Current;
            }

            return sources;
        }
        catch (Exception fault) when (fault is YamlException or InvalidOperationException or ArgumentException)
        {
            // The server's reader reports the syntax error.
            return [];
        }
    }

    private sealed record SecretSource(long Line, string Field, string Name);
}
