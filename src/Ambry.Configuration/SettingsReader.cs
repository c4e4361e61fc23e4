using System.Text.Json;
using Ambry.ClusterMap;

namespace Ambry.Configuration;

/// <summary>
/// Collects the values of all layers and all their errors. A key has the value of its highest layer, and there the
/// first one; only a default can be replaced within its layer. Each error names the line, variable or flag that caused
/// it. Not thread safe.
/// </summary>
internal sealed class SettingsReader
{
    private readonly Dictionary<string, object> _values = new(StringComparer.Ordinal);

    // Also holds the invalid keys, and the objects and unknown keys of the file.
    private readonly Dictionary<string, SettingsOrigin> _origins = new(StringComparer.Ordinal);
    private readonly HashSet<string> _refused = new(StringComparer.Ordinal);
    private readonly List<string> _faults = [];
    private readonly List<Action> _undecided = [];

    // Set when the file cannot be parsed; key errors are then not reported.
    private string? _unreadable;

    /// <summary>Starts with the defaults of the mode.</summary>
    public SettingsReader(ServerMode mode)
    {
        Mode = mode;
        ModeSettings.AddDefaults(this);
    }

    public ServerMode Mode { get; }

    /// <summary>Final once the folders or URLs are read.</summary>
    public NodePlan Plan =>
        NodePlan.Of(Mode, Get(ModeSettings.Folders) is not null, Get(ModeSettings.Line) is not null);

    /// <summary>The path of the configuration file, for messages; null without one.</summary>
    public string? File { get; init; }

    public IReadOnlyList<string> Faults => _unreadable is null ? _faults : [_unreadable];

    /// <summary>One line for each setting that is unsafe or has no effect.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>Whether the command line is wrong. For `ambry dev`, that includes its variables.</summary>
    public bool IsUsageError { get; private set; }

    private string FilePrefix => File is null ? "" : $"{File}: ";

    public void SetDefault<T>(SettingsKey<T> key, T value)
        where T : notnull => Set(key, value, SettingsOrigin.Default);

    /// <summary>Offers a value that needs no validation.</summary>
    public void Set<T>(SettingsKey<T> key, T value, SettingsOrigin origin)
        where T : notnull => Offer(key.Name, value, origin);

    /// <summary>Offers a value of the file.</summary>
    public void Read(SettingsKey key, JsonElement element, SettingsOrigin origin)
    {
        object? value = key.Read(element, out string fault);
        Accept(key, value, key.IsSecret ? fault : fault.TrimEnd('.') + JsonFile.Quote(element), origin);
    }

    /// <summary>Offers the text of a variable, or the occurrences of a flag.</summary>
    public void Read(SettingsKey key, IReadOnlyList<string> texts, SettingsOrigin origin)
    {
        object? value = key.Read(texts, out string fault);
        bool isReworded = origin.Layer == SettingsLayer.Flag && key.FlagFault is not null;
        Accept(key, value, isReworded ? key.FlagFault!(texts[^1]) : fault, origin);
    }

    /// <summary>Records a name without a value: an object of the file, or an unknown key.</summary>
    public void Note(string name, SettingsOrigin origin) => Offer(name, null, origin);

    /// <summary>Whether a layer has the key or one of its members, valid or not.</summary>
    public bool Has(string name) => OriginOf(name) is not null;

    /// <summary>Whether the operator has set the key or one of its members.</summary>
    public bool IsGiven(string name) => OriginOf(name) is { Layer: > SettingsLayer.Default };

    /// <summary>
    /// Whether the key, or the object around it, was reported as missing, misspelt or invalid. Checks that depend on
    /// such a key are skipped, so that one mistake gives one error.
    /// </summary>
    public bool IsRefused(string name) => _refused.Any(key => SettingsKey.IsWithin(name, key));

    /// <summary>The origin of a key, or that of an object's highest member; null when no layer has it.</summary>
    public SettingsOrigin? OriginOf(string name) => _origins.GetValueOrDefault(name)
        ?? _origins.Where(pair => SettingsKey.IsWithin(pair.Key, name)).Select(pair => pair.Value).MaxBy(o => o.Layer);

    /// <summary>The key, variable or flag that sets a key; without one, the usual way in this mode.</summary>
    public string NameOf(SettingsKey key) => (OriginOf(key.Name), Mode) switch
    {
        ({ Layer: > SettingsLayer.File } origin, _) => origin.Name,
        ({ Layer: SettingsLayer.File }, _) or (_, ServerMode.Cluster) => key.Name,
        (_, ServerMode.Minio) => MinioFlags.NameOf(key),
        _ => key.Flag,
    };

    /// <summary>The value that a layer gives to a key; null when none does.</summary>
    public object? Find(SettingsKey key) => _values.GetValueOrDefault(key.Name);

    /// <summary>The value, or the default for an absent key.</summary>
    public T? Get<T>(SettingsKey<T> key)
        where T : notnull => Find(key) is { } value ? (T)value : key.Absent;

    /// <summary>The value of a required key. If absent, records an error and returns the type's default.</summary>
    public T? Require<T>(SettingsKey<T> key, string why)
        where T : notnull
    {
        if (!Has(key.Name) && !IsRefused(key.Name))
        {
            Refuse(key.Name, $"is missing: {why}");
        }

        return Get(key);
    }

    /// <summary>The value as a full path; null when the key is absent.</summary>
    public string? GetPath(SettingsKey<string> key) => ToPath(key, Get(key));

    /// <summary>Like <see cref="Require"/>, for a path. Returns an empty one after an error.</summary>
    public string RequirePath(SettingsKey<string> key, string why) => ToPath(key, Require(key, why)) ?? "";

    /// <summary>Resolves a path in a key's value, against the file's folder or else the working directory.</summary>
    public string? ToPath(SettingsKey key, string? path) => path is null ? null
        : OriginOf(key.Name)?.Folder is { } folder ? Path.GetFullPath(path, folder)
        : Path.GetFullPath(path);

    /// <summary>Whether an object of two keys is present. Records an error if it lacks one of them.</summary>
    public bool HasPair(SettingsKey<string> first, SettingsKey<string> second)
    {
        string[] name = first.Name.Split('.');
        SettingsOrigin? origin = OriginOf(name[0]);
        if (origin?.Layer == SettingsLayer.Flag && Has(first.Name) != Has(second.Name))
        {
            AddUsageFault($"{first.Flag} and {second.Flag} need each other.");
        }
        else if (origin is not null)
        {
            string why = $"{name[0]} needs {name[1]} and {second.Name.Split('.')[1]}";
            Require(first, why);
            Require(second, why);
        }

        return origin is not null;
    }

    /// <summary>Null when the listener has no TLS.</summary>
    public TlsFiles? GetTls(SettingsKey<string> certificate, SettingsKey<string> key) =>
        HasPair(certificate, key) ? new TlsFiles(GetPath(certificate) ?? "", GetPath(key) ?? "") : null;

    /// <summary>The address of a required listener. Returns a placeholder after an error.</summary>
    public ListenAddress RequireListener(SettingsKey<ListenAddress> key, TlsFiles? tls, string why) =>
        (Require(key, why) ?? new ListenAddress("localhost", 1)) with { IsSecure = tls is not null };

    /// <param name="origin">Null for the origin of the key's value.</param>
    public void AddFault(string name, string fault, SettingsOrigin? origin = null)
    {
        origin ??= OriginOf(name);
        IsUsageError |= (origin?.Layer, Mode) is (SettingsLayer.Flag, _) or (SettingsLayer.Variable, ServerMode.Dev);
        _faults.Add(origin?.Layer switch
        {
            SettingsLayer.Flag => $"{origin.Name}: {fault.TrimEnd('.')}.",
            SettingsLayer.Variable => $"{name}: {fault.TrimEnd('.')} ({origin.Name})",
            SettingsLayer.File => $"{FilePrefix}{name}: {fault} ({origin.Name})",
            _ => $"{FilePrefix}{name}: {fault}",
        });
    }

    public void AddUsageFault(string sentence)
    {
        IsUsageError = true;
        _faults.Add(sentence);
    }

    /// <summary>Records an error, and skips the checks that depend on the key; see <see cref="IsRefused"/>.</summary>
    public void Refuse(string name, string fault, SettingsOrigin? origin = null)
    {
        SkipChecksOf(name);
        AddFault(name, fault, origin);
    }

    public void SkipChecksOf(string name) => _refused.Add(name);

    public void RefuseFile(string fault) => _unreadable = $"{FilePrefix}the file {fault}";

    /// <summary>Accepts or refuses the values that depend on the plan. Call it after the last layer.</summary>
    public void ApplyPlan()
    {
        _undecided.ForEach(decide => decide());
        _undecided.Clear();
    }

    private void Accept(SettingsKey key, object? value, string fault, SettingsOrigin origin)
    {
        if (!Plan.Takes(key) && NodePlan.Urls.Takes(key))
        {
            _undecided.Add(() => Decide(key, value, fault, origin));
        }
        else
        {
            Decide(key, value, fault, origin);
        }
    }

    private void Decide(SettingsKey key, object? value, string fault, SettingsOrigin origin)
    {
        if (Plan.FindRefusal(key) is not { } refusal)
        {
            Offer(key.Name, value, origin);
            if (value is null)
            {
                Refuse(key.Name, fault, origin);
            }
        }
        else if (origin.Layer == SettingsLayer.Variable)
        {
            // A shell or a file of variables may serve a cluster too.
            Warnings.Add($"{origin.Name} has no effect: it {refusal}.");
        }
        else
        {
            Refuse(key.Name, refusal, origin);
        }
    }

    private void Offer(string name, object? value, SettingsOrigin origin)
    {
        if (_origins.GetValueOrDefault(name) is { Layer: > SettingsLayer.Default } held && held.Layer >= origin.Layer)
        {
            return;
        }

        _origins[name] = origin;
        if (value is not null)
        {
            _values[name] = value;
        }
    }
}
