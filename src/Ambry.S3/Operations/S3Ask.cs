using Ambry.S3.Requests;

namespace Ambry.S3.Operations;

/// <summary>A permission that an operation requires. Immutable.</summary>
/// <param name="Action">The action name in AWS policies.</param>
public sealed record S3Ask(string Action)
{
    /// <summary>The action to use when the request names a version; null when it is the same.</summary>
    public string? OfVersion { get; init; }

    /// <summary>Whether the permission applies to the copy source instead of the request target.</summary>
    public bool IsOfSource { get; init; }

    /// <summary>Decides from the headers whether a request needs the permission; null for always.</summary>
    public Func<S3Headers, bool>? When { get; init; }

    public string ActionFor(string? versionId) => versionId is null ? Action : OfVersion ?? Action;
}
