namespace Ambry.Disks;

/// <summary>A disk call failed with an error that identifies the disk's fault.</summary>
public class DiskException : IOException
{
    public DiskException(DiskFault fault, string message, Exception? inner)
        : base(message, inner)
    {
        Fault = fault;
    }

    public DiskFault Fault { get; }

    /// <summary>Whether the process lacked open files, threads or memory. That says nothing about a file.</summary>
    public static bool IsProcessLimit(Exception? exception) => exception is not null
        && (exception is InsufficientMemoryException
            || (exception is IOException && ErrorNumbers.OfSystem.Exhausted.Contains(exception.HResult))
            || IsProcessLimit(exception.InnerException));

    /// <summary>Finds the disk fault in the chain of inner exceptions.</summary>
    public static DiskFault FaultOf(Exception? exception)
    {
        for (Exception? cause = exception; cause is not null; cause = cause.InnerException)
        {
            if (cause is DiskException known)
            {
                return known.Fault;
            }
        }

        return DiskFault.None;
    }
}
