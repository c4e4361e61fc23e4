using Ambry.Feed.Targets;

namespace Ambry.Configuration;

/// <summary>
/// The settings that MinIO had stored on the server's drives. They are a layer below its variables, so the readers of
/// those decide which ones go on. Only the start changes it.
/// </summary>
/// <param name="applies">False for a store that an earlier release has moved, which only names them.</param>
internal sealed class StoredSettings(StoredSettings.Copy content, bool applies)
{
    /// <summary>With these variables MinIO logged, checked or limited something. Most others only tune it.</summary>
    private static readonly string[] Services =
    [
        "MINIO_API_OBJECT_MAX_VERSIONS", "MINIO_API_REQUESTS_MAX", "MINIO_AUDIT_", "MINIO_COMPRESSION_", "MINIO_ETCD_",
        "MINIO_IDENTITY_", "MINIO_LAMBDA_", "MINIO_LOGGER_", "MINIO_POLICY_",
    ];

    private readonly List<StoredSetting> _active = [];
    private readonly HashSet<string> _supplied = [];

    public Copy Content => content;

    public bool Applies => applies;

    /// <summary>The targets that no variable touches. They are stored, so that `mc` can still change them.</summary>
    public List<TargetDefinition> Targets { get; } = [];

    public List<string> Continued { get; } = [];

    /// <summary>A sentence for each setting that has no effect here, wholly or in part.</summary>
    public List<(string Name, string Line)> Stopped { get; } = [];

    /// <exception cref="StartupException">A setting asks for a protection that would be missing.</exception>
    public void AddTo(MinioVariables variables)
    {
        const string RootAccess = "MINIO_API_ROOT_ACCESS";
        bool hasRegion = MinioSetup.RegionVariables.Any(name => variables.Peek(name) is not null);
        foreach (StoredSetting setting in content.Settings)
        {
            string[] open = [.. setting.Variables.Keys.Where(name => variables.Peek(name) is null
                && !(hasRegion && MinioSetup.RegionVariables.Contains(name)))];
            bool isOff = setting.FindSwitch() is { } one
                && UnsupportedVariables.IsOff(variables.Peek(one) ?? setting.Variables[one]);
            _active.AddRange(!isOff && (applies ? open is not [] : open.Length == setting.Variables.Count)
                ? [setting]
                : []);
            foreach (string name in applies ? open : [])
            {
                variables.Set(name, setting.Variables[name]);
                _supplied.Add(name);
            }
        }

        if (_supplied.Contains(RootAccess) && UnsupportedVariables.IsOff(variables.Peek(RootAccess) ?? ""))
        {
            throw new StartupException(
                "MinIO's stored setting 'api root_access=off' is not supported, so the root keys would work. Give the "
                + $"root user a long random password, and set {RootAccess}=on.");
        }
    }

    /// <summary>Fills <see cref="Targets"/>, and returns the others.</summary>
    public IReadOnlyList<TargetDefinition> TakeTargets(IReadOnlyList<TargetDefinition> all, MinioTargets reader)
    {
        Targets.AddRange(all.Where(target => reader.VariablesOf(target).All(_supplied.Contains)));
        return [.. all.Except(Targets)];
    }

    /// <summary>
    /// Takes over the warnings about variables that no operator has set, and repeats those about a service that ends.
    /// Call it after all readers.
    /// </summary>
    public void Judge(List<string> warnings)
    {
        if (content.Fault is { } fault)
        {
            Stopped.Add(("", $"MinIO's stored settings are not in force, because {fault}. They may have had sign-on, "
                + "targets or 'root_access=off'"));
        }

        foreach (StoredSetting setting in _active)
        {
            string[] own = [.. setting.Variables.Keys.Where(_supplied.Contains)];
            List<string> found = warnings.FindAll(line => Names(line, own));
            string subject = $"MinIO's stored setting '{setting.Name}'";
            if (!applies)
            {
                string names = string.Join(", ", setting.Variables.Keys);
                Stopped.Add((setting.Name, $"{subject} did not move in. It corresponds to {names}"));
            }
            else if (found is [])
            {
                Continued.Add(subject);
            }
            else
            {
                Stopped.Add((setting.Name, $"{subject} is not fully in force: {JoinCauses(found)}"));
            }
        }

        warnings.RemoveAll(line => Names(line, _supplied));
        Stopped.AddRange(
            from prefix in applies ? Services : []
            let found = warnings.FindAll(line => line.Contains(prefix, StringComparison.Ordinal))
            where found is not []
            select (prefix, $"MinIO's variables are not fully in force: {JoinCauses(found)}"));

        static bool Names(string line, IEnumerable<string> names) =>
            line.Split(' ', ':', '=', ',', '.', '(', ')').Intersect(names).Any();

        static string JoinCauses(List<string> lines) =>
            string.Join(' ', lines.DistinctBy(line => line.Split(':', 2)[^1]));
    }

    /// <summary>The form that the store keeps.</summary>
    /// <param name="Digest">Of the settings at MinIO, so that only a change there replaces an operator's edit.</param>
    /// <param name="Fault">Why they could not be read; null if they could.</param>
    internal sealed record Copy(string Digest, IReadOnlyList<StoredSetting> Settings, string? Fault = null);
}
