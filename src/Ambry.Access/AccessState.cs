namespace Ambry.Access;

/// <summary>Authorization state shared by all requests and replaced as a whole. Immutable.</summary>
/// <param name="RootAccount">The account with access to every bucket; null where there are no buckets.</param>
public sealed record AccessState(string? RootAccount)
{
    /// <summary>The state for components that have no buckets.</summary>
    public static readonly AccessState Empty = new(RootAccount: null);
}
