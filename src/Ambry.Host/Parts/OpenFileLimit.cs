using Ambry.Disks;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Parts;

/// <summary>Compares what the process may open at once with what it needs to work well.</summary>
internal static class OpenFileLimit
{
    // Some hundred belong to the runtime, and each connection of a client or peer takes one.
    private const int Least = 4096;

    // Log and index of the newest records, and what is being read besides.
    private const int PerStore = 8;

    /// <param name="stores">Replicas and shards of the mapping.</param>
    public static void Compare(int stores, ILogger logger)
    {
        long needed = Math.Max(Least, (Least / 2) + ((long)stores * PerStore));
        if (FileDisk.OpenFilesLimit < needed)
        {
            Log.FewOpenFiles(logger, FileDisk.OpenFilesLimit, needed);
        }
    }
}
