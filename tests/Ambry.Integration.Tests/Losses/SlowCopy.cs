namespace Ambry.Integration.Tests.Losses;

/// <summary>
/// Copies a folder as tar does: it lists a folder when it reaches it, fixes a file's length when it opens it, and reads
/// front to back. Files come in a seeded order, and steps of the load run between them and between their pieces.
/// </summary>
internal sealed class SlowCopy(Random random, Func<Task> step)
{
    /// <summary>The chance of a step before a file, and before each further piece.</summary>
    public double Chance { get; init; } = 0.3;

    public async Task RunAsync(string from, string to)
    {
        for (List<string> pending = [""]; pending.Count > 0;)
        {
            string name = pending[random.Next(pending.Count)];
            pending.Remove(name);
            await PerhapsStepAsync();
            try
            {
                if (Directory.Exists(Path.Join(from, name)))
                {
                    Directory.CreateDirectory(Path.Join(to, name));
                    pending.AddRange(Directory.GetFileSystemEntries(Path.Join(from, name))
                        .Select(path => Path.GetRelativePath(from, path)).Order(StringComparer.Ordinal));
                }
                else if (!name.EndsWith("lock", StringComparison.Ordinal))
                {
                    await CopyAsync(Path.Join(from, name), Path.Join(to, name));
                }
            }
            catch (IOException gone) when (gone is FileNotFoundException or DirectoryNotFoundException)
            {
                continue;
            }
        }
    }

    private Task PerhapsStepAsync() => random.NextDouble() < Chance ? step() : Task.CompletedTask;

    private async Task CopyAsync(string from, string to)
    {
        using var source = File.OpenHandle(from, share: FileShare.ReadWrite | FileShare.Delete);
        using var target = File.OpenHandle(to, FileMode.Create, FileAccess.Write);
        long length = RandomAccess.GetLength(source);
        byte[] piece = new byte[Math.Max(10240, length / random.Next(1, 6) / 512 * 512)];
        for (long offset = 0; offset < length; offset += piece.Length)
        {
            await (offset > 0 ? PerhapsStepAsync() : Task.CompletedTask);
            int count =
                RandomAccess.Read(source, piece.AsSpan(0, (int)Math.Min(piece.Length, length - offset)), offset);
            RandomAccess.Write(target, piece.AsSpan(0, count), offset);
        }

        RandomAccess.SetLength(target, length);
    }
}
