using Ambry.Objects;

namespace Ambry.Gateway;

/// <summary>
/// An internal failure of the object store. The cause is logged, and the client gets an internal error.
/// </summary>
internal sealed class ObjectFailureException(ObjectError error) : Exception($"The object store answered {error}.")
{
    public ObjectError Error { get; } = error;
}
