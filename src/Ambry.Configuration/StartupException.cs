namespace Ambry.Configuration;

/// <summary>A startup failure that an operator can fix. Printed as one line, without a stack trace.</summary>
internal sealed class StartupException : Exception
{
    public StartupException(string message)
        : base(message)
    {
    }

    public StartupException(string message, Exception inner)
        : base(message, inner)
    {
    }

    /// <summary>MinIO's drives, if they are the cause; empty if some are on other machines.</summary>
    public IReadOnlyList<string>? RefusedDrives { get; init; }
}
