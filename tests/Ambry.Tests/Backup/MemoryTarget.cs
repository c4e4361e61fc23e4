using Ambry.Backup;
using Ambry.Backup.Targets;

namespace Ambry.Tests.Backup;

/// <summary>A target in memory, with compliance locks by its own clock. One caller at a time.</summary>
internal sealed class MemoryTarget : IBackupTarget
{
    public SortedDictionary<string, byte[]> Files { get; init; } = new(StringComparer.Ordinal);

    public Dictionary<string, DateTimeOffset> Locks { get; } = [];

    /// <summary>Differs from the store's clock.</summary>
    public DateTimeOffset Now { get; set; } = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public long CapacityBytes { get; set; } = long.MaxValue;

    /// <summary>Awaited before each write or deletion takes effect.</summary>
    public Func<string, Task> Changing { get; set; } = _ => Task.CompletedTask;

    /// <summary>Receives the caller's own buffer of each write and read.</summary>
    public Action<ReadOnlyMemory<byte>> Transferred { get; set; } = _ => { };

    public Action<string> Reading { get; set; } = _ => { };

    public int Extensions { get; private set; }

    public string Name => "memory";

    public string[] Packs => [.. Files.Keys.Where(path => path.StartsWith("packs/", StringComparison.Ordinal))];

    public MemoryTarget Copy() => new() { Files = new(Files, StringComparer.Ordinal) };

    public async Task WriteAsync(
        string path, ReadOnlyMemory<byte> bytes, DateTimeOffset? lockedUntil, CancellationToken token)
    {
        await Changing(path).WaitAsync(token);
        lock (Files)
        {
            if (Files.Values.Sum(file => (long)file.Length) + bytes.Length > CapacityBytes)
            {
                throw new BackupException(BackupFault.Full, "memory is full.");
            }

            Files.Add(path, bytes.ToArray());
            Locks[path] = lockedUntil ?? default;
            Transferred(bytes);
        }
    }

    public Task<int> ReadAsync(string path, long offset, Memory<byte> destination, CancellationToken token)
    {
        Reading(path);
        byte[] file = Files.GetValueOrDefault(path) ?? throw BackupException.Missing(path);
        int count = (int)Math.Clamp(file.Length - offset, 0, destination.Length);
        file.AsMemory((int)Math.Min(offset, file.Length), count).CopyTo(destination);
        Transferred(destination[..count]);
        return Task.FromResult(count);
    }

    public Task<IReadOnlyList<TargetFile>> ListAsync(string folder, CancellationToken token) =>
        Task.FromResult<IReadOnlyList<TargetFile>>(
            [.. Files.Where(file => file.Key.StartsWith($"{folder}/", StringComparison.Ordinal))
                .Select(file => new TargetFile(file.Key, file.Value.Length))]);

    public async Task<bool> DeleteAsync(string path, CancellationToken token)
    {
        await Changing(path);
        return Locks.GetValueOrDefault(path) <= Now && (Files.Remove(path) || !Files.ContainsKey(path));
    }

    public Task<DateTimeOffset> ReadLockClockAsync(CancellationToken token) => Task.FromResult(Now);

    public Task<bool> IsLockedAsync(string path, DateTimeOffset until, CancellationToken token) =>
        Task.FromResult(Locks.GetValueOrDefault(path) >= until);

    public Task ExtendLockAsync(string path, DateTimeOffset until, CancellationToken token)
    {
        Extensions++;
        Locks[path] = new[] { Locks.GetValueOrDefault(path), until }.Max();
        return Task.CompletedTask;
    }

    public void Dispose() => Changing = _ => throw new ObjectDisposedException(Name);
}
