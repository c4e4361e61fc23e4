using System.Runtime.InteropServices;

namespace Ambry.Disks;

/// <summary>Maps system errors to the exceptions that <see cref="IDisk"/> specifies. Pure.</summary>
internal static class DiskErrors
{
    public static bool IsSharingViolation(IOException fault) => ErrorNumbers.OfSystem.Held.Contains(fault.HResult);

    /// <summary>Classifies an error number of this system, which .NET exposes as the exception's HResult.</summary>
    public static DiskFault Classify(int error) => ErrorNumbers.OfSystem.Classify(error);

    public static IOException Translate(Exception fault, string path)
    {
        if (fault is DiskException known)
        {
            return known;
        }

        DiskFault kind = fault is UnauthorizedAccessException ? DiskFault.ReadOnly : Classify(fault.HResult);
        return Create(kind, $"{path}: {fault.Message}", fault);
    }

    public static void ThrowIf(int error, string action, string path)
    {
        if (error != 0)
        {
            throw Create(error, action, path);
        }
    }

    public static IOException Create(int error, string action, string path)
    {
        string message = $"Cannot {action} {path}: {Marshal.GetPInvokeErrorMessage(error)} (errno {error}).";
        return ErrorNumbers.OfSystem.Exhausted.Contains(error)
            ? new IOException(message, error)
            : Create(Classify(error), message, null);
    }

    private static IOException Create(DiskFault kind, string message, Exception? cause) => kind switch
    {
        DiskFault.Full => new DiskFullException(message, cause),
        DiskFault.None => new IOException(message, cause),
        _ => new DiskException(kind, message, cause),
    };
}
