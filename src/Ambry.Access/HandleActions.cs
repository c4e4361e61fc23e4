using System.Collections.Frozen;

namespace Ambry.Access;

/// <summary>The actions of the handle API, which addresses blobs by id instead of by S3 key. Immutable.</summary>
public static class HandleActions
{
    /// <summary>The prefix of every action name.</summary>
    public const string Prefix = "blob:";

    /// <summary>Actions that reveal nothing about stored data.</summary>
    private static readonly FrozenSet<string> Public = FrozenSet.Create(
        StringComparer.Ordinal, "blob:HealthCheck", "blob:Preflight");

    /// <summary>Actions that a signed URL can authorize.</summary>
    private static readonly FrozenSet<string> Signable = FrozenSet.Create(
        StringComparer.Ordinal,
        "blob:PostBlob",
        "blob:GetBlob",
        "blob:GetBlobInfo",
        "blob:GetUserMetadata",
        "blob:DeleteBlob");

    internal static bool IsPublic(string action) => Public.Contains(action);

    internal static bool IsSignable(string action) => Signable.Contains(action);
}
