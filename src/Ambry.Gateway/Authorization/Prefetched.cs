using Ambry.Objects;

namespace Ambry.Gateway.Authorization;

/// <summary>
/// The inputs that authorization had to read. The handler uses the same ones, so an object that is replaced in between
/// is never served under the ACL or the tags of its predecessor.
/// </summary>
internal sealed record Prefetched(ReadOnlyMemory<byte>? Document, Outcome<StoredObject>? Target);
