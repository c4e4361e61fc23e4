namespace Ambry.Configuration;

/// <summary>The minimum log level.</summary>
internal enum LogVerbosity
{
    Debug,
    Information,
    Warning,
    Error,
}
