using Ambry.Disks;
using Ambry.Disks.Processes;

namespace Ambry.Import.Drives;

/// <param name="Stamp">The time of MinIO's last write, in ticks; 0 without its folder.</param>
/// <param name="Running">A clause that says how a running MinIO shows; null if none does.</param>
/// <param name="IsQuiet">Whether a MinIO that this process cannot see would have shown by now.</param>
internal sealed record MinioSighting(long Stamp, string? Running, bool IsQuiet);

/// <summary>
/// Detects a MinIO on some drives. MinIO locks nothing, so this looks for its process, and for changes in the folder
/// through which all its writes pass. Calls block. Thread safe, under <c>_gate</c>.
/// </summary>
/// <param name="expand">Expands the ranges of a command line.</param>
internal sealed class MinioWatch(
    IReadOnlyList<string> paths, Func<string, IEnumerable<string>> expand, TimeProvider time)
{
    private const string Scratch = $"{Drive.System}/tmp";

    /// <summary>An idle MinIO tests each drive with a write every 15 s.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(40);

    /// <summary>More than the clock of a file server is likely to be wrong.</summary>
    private static readonly TimeSpan LongAgo = TimeSpan.FromDays(1);

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private volatile MinioSighting? _last;
    private long _lookedAt;
    private long _sameSince;
    private bool _hasChanged;

    /// <summary>Does not block.</summary>
    public MinioSighting? Last => _last;

    public MinioSighting Look(bool isFresh = false)
    {
        lock (_gate)
        {
            if (_last is not null && !isFresh && time.GetElapsedTime(_lookedAt) < LookPeriod)
            {
                return _last;
            }

            long stamp = Math.Max(paths.Max(StampOf), _last?.Stamp ?? 0);
            _lookedAt = time.GetTimestamp();
            if (stamp != _last?.Stamp)
            {
                (_sameSince, _hasChanged) = (_lookedAt, _last is not null);
            }

            bool isSilent = time.GetElapsedTime(_sameSince) >= Silence;
            string? running = FindProcess() is { } one ? $"MinIO still runs on these drives, as process {one.Id}"
                : _hasChanged && !isSilent ? "a MinIO has just written to these drives"
                : null;
            bool isOld = stamp < (time.GetUtcNow() - LongAgo).UtcTicks;
            return _last = new MinioSighting(stamp, running, running is null && (isSilent || isOld));
        }
    }

    private static long StampOf(string path)
    {
        try
        {
            var files = new PlainFolder(path);
            return files.Find(Scratch) is { Kind: PlainKind.Folder } folder
                ? files.List(Scratch).Append(folder).Max(entry => entry.ModifiedAt.UtcTicks)
                : files.Find(Drive.System) is null ? 0 : 1;
        }
        catch (Exception fault) when (Drive.IsFault(fault))
        {
            return Path.Exists(Path.Join(path, Drive.System)) ? 1 : 0;
        }
    }

    private LinuxProcess? FindProcess() => !OperatingSystem.IsLinux() ? null : LinuxProcess.List().Find(process =>
        process.Name.StartsWith("minio", StringComparison.Ordinal) && process.Id != Environment.ProcessId
        && process.ReadArguments() is var words && words.Contains("server")
        && words.Concat((process.ReadVariable("MINIO_VOLUMES") ?? "").Split(' ')).Where(word => word is not "")
            .SelectMany(expand)
            .Any(named => paths.Any(own => process.Shares($"{named}/{Drive.System}", $"{own}/{Drive.System}"))));
}
