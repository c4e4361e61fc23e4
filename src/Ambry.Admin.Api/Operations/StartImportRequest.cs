namespace Ambry.Admin.Api;

/// <param name="From">The source's address, or the absolute path of a folder on the server.</param>
public sealed record StartImportRequest(string From)
{
    /// <summary>By default the source's host and port, or the folder's name.</summary>
    public string? Name { get; init; }

    public string? AccessKey { get; init; }

    public string? SecretKey { get; init; }

    public string? SessionToken { get; init; }

    /// <summary>PEM certificates that replace the system's roots for this source.</summary>
    public string? Authority { get; init; }

    /// <summary>Null or empty for all.</summary>
    public IReadOnlyList<string>? Buckets { get; init; }

    /// <summary>Makes a whole folder this one bucket. Otherwise each subfolder is a bucket.</summary>
    public string? Into { get; init; }

    /// <summary>Whether MinIO's users are imported; by default only if all buckets are.</summary>
    public bool? Users { get; init; }

    public bool Fallback { get; init; }

    public bool DryRun { get; init; }

    /// <summary>Removes imported versions that the source no longer has.</summary>
    public bool Remove { get; init; }

    /// <summary>The comparison reads the content on both sides.</summary>
    public bool VerifyContent { get; init; }

    /// <summary>The kinds of differences that are accepted. Each problem that can be waived names its kind.</summary>
    public IReadOnlyList<string>? Waive { get; init; }

    /// <summary>Brings back what an import made, although it was changed or deleted here.</summary>
    public bool Restore { get; init; }

    /// <summary>Lets the source's policy, lifecycle rules and object lock apply to objects that were here.</summary>
    public bool ApplySettings { get; init; }

    /// <summary>Where requests name the bucket: auto, path or virtual.</summary>
    public string? Addressing { get; init; }

    /// <summary>Bytes per second, such as 50MiB.</summary>
    public string? Bandwidth { get; init; }

    /// <summary>The keys that are copied at once.</summary>
    public int? Parallel { get; init; }

    public override string ToString() => $"import from {From}";
}
