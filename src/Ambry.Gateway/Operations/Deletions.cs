using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Gateway.Operations;

/// <summary>Code shared by single and bulk deletes.</summary>
internal static class Deletions
{
    /// <summary>Whether the object was absent and no condition required it to exist.</summary>
    public static bool WasAbsent(this Outcome<StoredObject> deleted, WriteCondition condition) =>
        deleted.Error is ObjectError.NoSuchKey or ObjectError.NoSuchVersion && !condition.RequiresOne;
}
