namespace Ambry.Access.Policies;

/// <summary>The keys that an ask of <see cref="UndoActions"/> is about. Its ARN has a key or a prefix.</summary>
internal enum KeyScope
{
    /// <summary>The ask is of another action.</summary>
    None,
    One,

    /// <summary>Any key with the prefix. In doubt the ask is allowed, because each key is decided afterwards.</summary>
    Some,

    /// <summary>All keys with the prefix. In doubt the ask is denied.</summary>
    Every,
}
