namespace Ambry.Integration.Tests.Support;

internal static class ProcessLimits
{
    /// <summary>EMFILE or ERROR_TOO_MANY_OPEN_FILES, wrapped as a disk passes it on.</summary>
    public static IOException TooManyOpenFiles() => new(
        "file: Too many open files",
        new IOException("Too many open files", OperatingSystem.IsWindows() ? unchecked((int)0x80070004) : 24));
}
