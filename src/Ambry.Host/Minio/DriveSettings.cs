using System.Text.Json;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Host.Dev;
using Ambry.Import.Drives;
using Ambry.Import.Setup;
using Ambry.Import.Sources;

namespace Ambry.Host.Minio;

/// <summary>
/// Reads MinIO's stored settings, and keeps a copy in every folder of the store. It is a file, because the settings
/// are needed before the metadata store opens, and after MinIO's files are gone. Stateless.
/// </summary>
internal static class DriveSettings
{
    private const int FileBytesMax = 8 << 20;

    /// <summary>A drive that hangs must not stop a store that has its copy.</summary>
    private static readonly TimeSpan LookLimit = TimeSpan.FromSeconds(5);

    private static readonly JsonSerializerOptions Format = new()
    {
        WriteIndented = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>Returns null if none are known. A store that is copied away from the drives keeps them.</summary>
    /// <exception cref="StartupException">The store's copy is unreadable.</exception>
    public static async Task<StoredSettings?> ReadAsync(string[] folders, string? kmsSecret, CancellationToken token)
    {
        string[] drives = [.. folders.Select(MinioFolder.DriveOf).OfType<string>()];
        if (drives is [] && !await MinioFolder.AnyHasAsync(folders, DriveMarks.Settings))
        {
            return null;
        }

        var seen = await OnEachAsync(folders, folder => LookAsync(folder, token), token);
        bool hasServed = seen.Any(one => one.HasServed);
        StoredSettings.Copy? kept = seen.OrderByDescending(one => one.WrittenAt)
            .Select(one => one.Copy).FirstOrDefault(copy => copy is not null);
        if (kept is null && Array.Find(seen, one => one.WrittenAt is not null) is { } damaged)
        {
            throw new StartupException(
                $"{damaged.File} cannot be read. Mend it, or remove it and set MinIO's stored settings as variables.");
        }

        var reading = Task.Run(() => drives is [] ? null : ReadDrives(drives, new(folders), kmsSecret), token);
        await ((Task)reading).WaitAsync(hasServed ? LookLimit : Timeout.InfiniteTimeSpan, TimeProvider.System, token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        StoredSettings.Copy? there = reading.IsCompleted ? await reading : null;
        return (there is { Fault: null } && there.Digest != kept?.Digest ? there : kept ?? there) is { } content
            ? new StoredSettings(content, applies: kept is not null || !hasServed)
            : null;
    }

    /// <summary>Must precede <see cref="DriveMarks.Served"/>. A replaced disk gets its copy here too.</summary>
    /// <exception cref="IOException">No folder has the copy.</exception>
    public static async Task KeepAsync(ServerOptions options, CancellationToken token)
    {
        if (options.Minio?.Stored is not { Applies: true } stored)
        {
            return;
        }

        byte[] json = Encode(stored.Content);
        if (!(await OnEachAsync(options.Folders, TryWriteAsync, token)).Contains(true))
        {
            throw new IOException($"{DriveMarks.Settings} cannot be written");
        }

        async Task<bool> TryWriteAsync(string folder)
        {
            if (!DevFolder.HoldsStore(folder))
            {
                return false;
            }

            if (!Encode((await LookAsync(folder, token)).Copy).SequenceEqual(json))
            {
                using var disk = new FileDisk(folder, new FileDiskOptions { ReadThreads = 1, WriteThreads = 1 });
                await disk.WriteSecretAsync(DriveMarks.Settings, json, token);
            }

            return true;
        }
    }

    private static byte[] Encode<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, Format);

    /// <summary>Leaves out the folders that fail, or hang while another has answered.</summary>
    private static async Task<T[]> OnEachAsync<T>(
        IEnumerable<string> folders, Func<string, Task<T>> work, CancellationToken token)
    {
        Task<T>[] all = [.. folders.Select(folder => Task.Run(() => work(folder), token))];
        await Task.WhenAny(all).WaitAsync(token);
        await ((Task)Task.WhenAll(all)).WaitAsync(LookLimit, TimeProvider.System, token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await Task.WhenAll(all.Where(one => one.IsCompletedSuccessfully));
    }

    private static async Task<Folder> LookAsync(string folder, CancellationToken token)
    {
        var file = new FileInfo(Path.Join(folder, DriveMarks.Settings));
        var marks = new DriveMarks([folder]);
        DateTime? writtenAt = file.Exists ? file.LastWriteTimeUtc
            : marks.Has(DriveMarks.Settings) ? DateTime.MinValue
            : null;
        var seen = new Folder(file.FullName, marks.Has(DriveMarks.Served), writtenAt);
        try
        {
            var copy = !file.Exists ? null : JsonSerializer.Deserialize<StoredSettings.Copy>(
                await ConfigurationFile.ReadAsync(file.FullName, FileBytesMax, token), Format);
            return copy?.Settings.Any(one => one is null || one.Variables.Values.Contains(null)) == false
                ? seen with { Copy = copy }
                : seen;
        }
        catch (Exception fault) when (fault is JsonException or StartupException)
        {
            return seen;
        }
    }

    /// <summary>Returns null for drives that are unusable or another MinIO's. The import reports those.</summary>
    private static StoredSettings.Copy? ReadDrives(string[] drives, DriveMarks marks, string? kmsSecret)
    {
        DriveLayout? layout = null;
        try
        {
            layout = new DriveLayout(drives);
            if (marks.Has(DriveMarks.Served) && !marks.Has(DriveMarks.Of(layout)))
            {
                return null;
            }

            const string Name = "config/config.json";
            if (KmsFiles.Open(layout.ReadSystem(Name), Name, kmsSecret) is var json && json is not [(byte)'{', ..])
            {
                return new("", [], json is null ? "the drives lack them" : "MinIO has encrypted them");
            }

            IReadOnlyList<StoredSetting> settings = StoredSetting.ParseAll(json);
            return new(CanonicalText.DigestOf(Encode(settings)), settings);
        }
        catch (Exception fault) when (fault is JsonException or SourceException || Drive.IsFault(fault))
        {
            // The parser's message may quote a secret.
            return layout is null ? null : new("", [], "they are damaged, or have an unknown form");
        }
    }

    /// <param name="WrittenAt">Null without the file.</param>
    private sealed record Folder(string File, bool HasServed, DateTime? WrittenAt, StoredSettings.Copy? Copy = null);
}
