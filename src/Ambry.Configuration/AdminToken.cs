namespace Ambry.Configuration;

/// <summary>The rules for admin tokens, and for when none is needed. Stateless.</summary>
internal static class AdminToken
{
    public const string Variable = "AMBRY_ADMIN_TOKEN";

    private const int LengthMin = 16;

    /// <summary>Why a process may not start with this token, or without one; null when it may.</summary>
    /// <param name="admin">Null when the address itself is invalid.</param>
    public static string? FaultOf(string? token, ListenAddress? admin) => token switch
    {
        null when admin is { IsLoopback: false } =>
            $"is missing: {admin.Host}:{admin.Port} can be reached from other machines",
        null => null,
        _ => FaultOf(token),
    };

    /// <summary>Returns a token's validation error; null when it is valid.</summary>
    public static string? FaultOf(string token) =>
        token.Length < LengthMin ? $"must have {LengthMin} characters or more" : null;
}
