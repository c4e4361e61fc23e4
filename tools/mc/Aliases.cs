using System.Text.Json;
using System.Text.Json.Nodes;
using Ambry.S3.Client;

namespace Ambry.Mc;

/// <summary>
/// The named servers: those of the MC_HOST_ variables, those in the config.json of MinIO's client, and "local", which
/// is this container's server. Not thread safe.
/// </summary>
/// <param name="folder">The folder of config.json; null for the default.</param>
internal sealed class Aliases(string? folder, Func<string, string?> variable)
{
    public const string Local = "local";

    private const string FileName = "config.json";
    private const string HostPrefix = "MC_HOST_";

    /// <summary>The image's user cannot write to its home, and a container's root may be read-only.</summary>
    private readonly string[] _folders = (folder ?? variable("MC_CONFIG_DIR")) is { Length: > 0 } chosen
        ? [chosen]
        : [Path.Combine(variable("HOME") ?? "/", ".mc"), $"/dev/shm/mc-{Environment.UserName}"];

    public static Uri ParseUrl(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url is { Scheme: "http" or "https", PathAndQuery: "/" }
            ? url
            : throw new CommandException("The address of an alias must be like http://host:9000, without a path.");

    /// <summary>The server of this container, with the root keys of its variables, as in Bitnami's image.</summary>
    public Alias FindLocal() => new(
        ParseUrl(variable("AMBRY_ADDRESS_FILE") is { } file && File.Exists(file)
            ? File.ReadAllText(file).Trim()
            : "http://localhost:9000"),
        (variable("MINIO_ROOT_USER"), variable("MINIO_ROOT_PASSWORD")) is ({ Length: > 0 } user, { } password)
            ? new S3Keys(user, password)
            : null);

    public Alias? Find(string name) => FindConfigured(name) ?? (name == Local ? FindLocal() : null);

    public IEnumerable<string> ListNames() => Environment.GetEnvironmentVariables().Keys.Cast<string>()
        .Where(key => key.StartsWith(HostPrefix, StringComparison.Ordinal) && variable(key) is { Length: > 0 })
        .Select(key => key[HostPrefix.Length..])
        .Union((Read()["aliases"] as JsonObject ?? []).Select(alias => alias.Key).Append(Local))
        .Order(StringComparer.Ordinal);

    public string SourceOf(string name) =>
        variable(HostPrefix + name) is null or "" && Read()["aliases"]?[name] is not null ? FindFile()! : "env";

    public Alias? FindConfigured(string name)
    {
        if (variable(HostPrefix + name) is { Length: > 0 } text)
        {
            return ParseVariable(text);
        }

        return Read()["aliases"]?[name] is { } stored
            ? new Alias(
                ParseUrl($"{stored["url"]}"),
                $"{stored["accessKey"]}" is { Length: > 0 } key ? new S3Keys(key, $"{stored["secretKey"]}") : null)
            : null;
    }

    /// <param name="alias">Null removes it.</param>
    public void Set(string name, Alias? alias)
    {
        JsonObject config = Read();
        JsonObject aliases = (config["aliases"] ??= new JsonObject()).AsObject();
        aliases.Remove(name);
        if (alias is not null)
        {
            aliases[name] = new JsonObject
            {
                ["url"] = alias.Url.GetLeftPart(UriPartial.Authority),
                ["accessKey"] = alias.Keys?.AccessKey ?? "",
                ["secretKey"] = alias.Keys?.SecretKey ?? "",
                ["api"] = "s3v4",
                ["path"] = "auto",
            };
        }

        try
        {
            Write(_folders[0], config);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException && _folders.Length > 1)
        {
            Write(_folders[1], config);
        }
    }

    /// <summary>The keys in SCHEME://KEY:SECRET[:TOKEN]@HOST are not percent-encoded.</summary>
    private static Alias ParseVariable(string text)
    {
        (int start, int end) = (text.IndexOf("://", StringComparison.Ordinal) + 3, text.LastIndexOf('@'));
        return end < start ? new Alias(ParseUrl(text), null)
            : text[start..end].Split(':', 3) is [var key, var secret, .. var token]
                ? new Alias(ParseUrl(text[..start] + text[(end + 1)..]), new(key, secret, token.FirstOrDefault()))
            : throw new CommandException("A variable MC_HOST_NAME must be like http://KEY:SECRET@host:9000.");
    }

    /// <summary>The file has secrets, and another run may read it at any moment.</summary>
    private static void Write(string folder, JsonObject config)
    {
        Directory.CreateDirectory(folder);
        string draft = Path.Combine(folder, $"{FileName}.{Guid.NewGuid():N}");
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using (var file = new FileStream(draft, options))
        {
            JsonSerializer.Serialize(file, config);
        }

        File.Move(draft, Path.Combine(folder, FileName), overwrite: true);
    }

    /// <summary>The fallback has a file only if the home's could not be changed, so it is the newer one.</summary>
    private string? FindFile() => _folders.Select(one => Path.Combine(one, FileName)).LastOrDefault(File.Exists);

    private JsonObject Read() => FindFile() switch
    {
        null => new JsonObject { ["version"] = "10" },
        var file => JsonNode.Parse(File.ReadAllText(file)) is JsonObject config
            && config["aliases"] is null or JsonObject
                ? config
                : throw new CommandException($"{file} is not a configuration of mc."),
    };
}

/// <param name="Keys">Null for unsigned requests.</param>
internal sealed record Alias(Uri Url, S3Keys? Keys);
