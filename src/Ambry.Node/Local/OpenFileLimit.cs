using Ambry.Disks;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Local;

/// <summary>Checks the open file limit against the process's needs.</summary>
internal static class OpenFileLimit
{
    // The runtime uses a few hundred descriptors, and each client or peer connection uses one.
    private const int Least = 4096;

    // The active log and index files, plus other files being read.
    private const int PerStore = 8;

    /// <param name="stores">The number of replicas plus metadata shards.</param>
    public static void Compare(int stores, ILogger logger)
    {
        long needed = Math.Max(Least, (Least / 2) + ((long)stores * PerStore));
        if (FileDisk.OpenFilesLimit < needed)
        {
            Log.FewOpenFiles(logger, FileDisk.OpenFilesLimit, needed);
        }
    }
}
