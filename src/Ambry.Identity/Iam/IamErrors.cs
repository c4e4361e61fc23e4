using Ambry.Identity.Query;

namespace Ambry.Identity.Iam;

/// <summary>Creates the errors that end an IAM request or transaction without any change.</summary>
internal static class IamErrors
{
    private const int QuoteLengthMax = 200;

    public static QueryException NoSuchEntity(string message) => new(QueryErrors.NoSuchEntity, message);

    public static QueryException AlreadyExists(string message) => new(QueryErrors.EntityAlreadyExists, message);

    public static QueryException DeleteConflict(string message) => new(QueryErrors.DeleteConflict, message);

    public static QueryException LimitExceeded(string message) => new(QueryErrors.LimitExceeded, message);

    public static QueryException Concurrent(string message) => new(QueryErrors.ConcurrentModification, message);

    public static QueryException Malformed(string message) => new(QueryErrors.MalformedPolicyDocument, message);

    public static QueryException InvalidInput(string message) => new(QueryErrors.InvalidInput, message);

    public static QueryException Validation(string message) => new(QueryErrors.ValidationError, message);

    public static QueryException Unmodifiable(string message) => new(QueryErrors.UnmodifiableEntity, message);

    /// <summary>Shortens a user's text and removes its control characters, for use in a message.</summary>
    public static string Quote(string text) =>
        string.Concat(text.Take(QuoteLengthMax).Select(c => char.IsControl(c) || char.IsSurrogate(c) ? '?' : c));
}
