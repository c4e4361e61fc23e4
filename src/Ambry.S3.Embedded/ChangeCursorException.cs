namespace Ambry.S3.Embedded;

/// <summary>
/// The server no longer has all changes after a cursor, or the cursor belongs to another store. Keep
/// <see cref="FreshCursor"/>, then list the buckets, then read on from it.
/// </summary>
public sealed class ChangeCursorException : Exception
{
    internal ChangeCursorException(string message, string freshCursor)
        : base(message) => FreshCursor = freshCursor;

    /// <summary>The cursor after all changes so far.</summary>
    public string FreshCursor { get; }
}
