namespace Ambry.Admin.Api;

/// <summary>The outcome of an operation. Immutable.</summary>
/// <param name="Body">The operation's response, or an <see cref="AdminError"/>.</param>
public record AdminResult(AdminStatus Status, object Body)
{
    public AdminError? Error => Body as AdminError;

    /// <summary>The version of the resource, without quotes, for operations that take If-Match.</summary>
    public string? ETag { get; init; }

    /// <summary>The value of the header <see cref="ClusterApi.ForkHostsHeader"/>; null for none.</summary>
    public string? ForkHosts { get; init; }
}

/// <summary>The outcome of an operation with its type. A response and an error both convert to it.</summary>
public sealed record AdminResult<T> : AdminResult
    where T : class
{
    public AdminResult(T value, AdminStatus status = AdminStatus.Ok)
        : base(status, value)
    {
    }

    public AdminResult(AdminError error)
        : base(error.Code, error)
    {
    }

    /// <summary>Null after an error.</summary>
    public T? Value => Body as T;

    public static implicit operator AdminResult<T>(T value) => new(value);

    public static implicit operator AdminResult<T>(AdminError error) => new(error);
}

/// <summary>A refusal or failure, with one line for the operator.</summary>
public sealed record AdminError(AdminStatus Code, string Message)
{
    public static AdminError Invalid(string message) => new(AdminStatus.Invalid, message);

    public static AdminError NotFound(string message) => new(AdminStatus.NotFound, message);

    public static AdminError Conflict(string message) => new(AdminStatus.Conflict, message);

    public static AdminError Unavailable(string message) => new(AdminStatus.Unavailable, message);
}

/// <summary>The code of an outcome. Its number is the status on the admin listener.</summary>
public enum AdminStatus
{
    Ok = 200,

    /// <summary>The work has begun and is not finished.</summary>
    Accepted = 202,
    Invalid = 400,
    Denied = 403,
    NotFound = 404,
    Conflict = 409,
    TooLarge = 413,
    PreconditionRequired = 428,
    Failed = 500,

    /// <summary>A retry may succeed.</summary>
    Unavailable = 503,
    TimedOut = 504,
}
