using Ambry.ClusterMap;

namespace Ambry.Configuration;

/// <summary>
/// The MINIO_ variables of the environment and of MINIO_CONFIG_ENV_FILE. Records the names that were looked up, so
/// that all others can be reported. An empty variable counts as unset. Not thread safe.
/// </summary>
internal sealed class MinioVariables
{
    private const string Prefix = "MINIO_";
    private const string FileVariable = "MINIO_CONFIG_ENV_FILE";
    private const string Export = "export ";
    private const string Missing = " is missing.";
    private const int FileBytesMax = 64 * 1024;

    /// <summary>Docker mounts secrets here, and MinIO finds them by their bare names.</summary>
    private const string SecretsFolder = "/run/secrets";

    /// <summary>MinIO's image names these files, whether or not they exist.</summary>
    private static readonly string[] OptionalFiles = ["access_key", "secret_key", "kms_master_key", "config.env"];

    private readonly SortedDictionary<string, string> _values = new(StringComparer.Ordinal);
    private readonly HashSet<string> _known = [];
    private readonly Dictionary<string, int> _lines = [];

    /// <summary>One line for each named file that is missing or empty, and for each doubtful comment.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>The names that were looked up, set or not.</summary>
    public IReadOnlySet<string> Known => _known;

    /// <summary>The variables that are set and were never looked up.</summary>
    public IEnumerable<KeyValuePair<string, string>> Unread => _values.Where(pair => !_known.Contains(pair.Key));

    /// <exception cref="StartupException">The file of variables is unreadable or malformed.</exception>
    public static async Task<MinioVariables> LoadAsync(
        IReadOnlyDictionary<string, string> environment, CancellationToken token)
    {
        var variables = new MinioVariables();
        foreach ((string name, string value) in environment)
        {
            variables.Set(name, value);
        }

        if (variables.Find(FileVariable) is { } file && variables.Exists(FileVariable, file))
        {
            variables.Override(await ReadAsync(FileVariable, file, token));
        }

        return variables;
    }

    public static bool IsOfMissingFile(string warning) => warning.EndsWith(Missing, StringComparison.Ordinal);

    /// <summary>The value of the first name that is set.</summary>
    public string? Find(params string[] names)
    {
        _known.UnionWith(names);
        return names.Select(name => _values.GetValueOrDefault(name)).FirstOrDefault(value => value is not null);
    }

    /// <summary>Like <see cref="Find"/>, but the name stays unread.</summary>
    public string? Peek(string name) => _values.GetValueOrDefault(name);

    /// <summary>The entries of a list that commas, semicolons or white space separate, up to a comment.</summary>
    public string[] FindList(string name) =>
    [
        .. (Find(name) ?? "").Split([',', ';', ' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries)
            .TakeWhile(word => !IsComment(word)),
    ];

    /// <summary>The name for a message, with its line if it comes from the file.</summary>
    public string Locate(string name) =>
        _lines.TryGetValue(name, out int line) ? $"{name} in line {line} of {FileVariable}" : name;

    /// <summary>The content of the file that NAME_FILE names; if that is missing or empty, the value of NAME.</summary>
    /// <exception cref="StartupException">The file is unreadable, or holds several lines.</exception>
    public async Task<string?> FindSecretAsync(string name, CancellationToken token)
    {
        string? plain = Find(name);
        string variable = name + "_FILE";
        if (Find(variable) is not { } file)
        {
            return plain;
        }

        string mounted = Path.Combine(SecretsFolder, file);
        if (Path.Exists(mounted))
        {
            file = mounted;
        }

        if (!Exists(variable, file))
        {
            return plain;
        }

        string secret = (await ReadAsync(variable, file, token)).Trim();
        if (secret.Length == 0)
        {
            Warnings.Add($"{variable} has no effect: {file} is empty.");
            return plain;
        }

        return !secret.Contains('\n', StringComparison.Ordinal)
            ? secret
            : throw new StartupException($"{variable}: {file} must hold one line.");
    }

    /// <summary>The key only opens files on MinIO's drives, so an unreadable one does not stop the start.</summary>
    public async Task<string?> FindKmsSecretAsync(CancellationToken token)
    {
        try
        {
            return await FindSecretAsync("MINIO_KMS_SECRET_KEY", token);
        }
        catch (StartupException fault)
        {
            Warnings.Add(fault.Message);
            return null;
        }
    }

    private bool Exists(string variable, string file)
    {
        bool exists = Path.Exists(file);
        if (!exists && !OptionalFiles.Contains(file))
        {
            Warnings.Add($"{variable} has no effect: {file}{Missing}");
        }

        return exists;
    }

    private static async Task<string> ReadAsync(string variable, string file, CancellationToken token)
    {
        try
        {
            return TextFile.Decode(await ConfigurationFile.ReadAsync(file, FileBytesMax, token));
        }
        catch (StartupException fault)
        {
            throw new StartupException($"{variable}: {fault.Message}", fault);
        }
    }

    private static bool IsComment(string word) => word.StartsWith('#');

    private static string Unquote(string value) =>
        value is ['"', .., '"'] or ['\'', .., '\''] ? value[1..^1] : value;

    /// <summary>Applies lines of NAME=VALUE. An error never quotes its line, which may hold a secret.</summary>
    private void Override(string text)
    {
        string[] lines = text.Split('\n', StringSplitOptions.TrimEntries);
        foreach ((int index, string line) in lines.Index().Where(line => line.Item is not ("" or ['#', ..])))
        {
            string assignment = line.StartsWith(Export, StringComparison.Ordinal) ? line[Export.Length..] : line;
            if (assignment.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, var value])
            {
                throw new StartupException($"{FileVariable}: line {index + 1} is not NAME=VALUE.");
            }

            Set(name, Unquote(value));
            _lines[name] = index + 1;
            if (_values.ContainsKey(name) && Unquote(value) == value && value.Split().Skip(1).Any(IsComment))
            {
                Warnings.Add($"{Locate(name)} has a '#' in its value. A comment needs a line of its own.");
            }
        }
    }

    /// <summary>Keeps names in other case too, so that they are reported.</summary>
    public void Set(string name, string value)
    {
        if (string.IsNullOrWhiteSpace(value))
        {
            _values.Remove(name);
        }
        else if (name.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase))
        {
            _values[name] = value.Trim();
        }
    }
}
