using System.Text.Json;
using Ambry.Backup.Format.Age;
using Ambry.Backup.Targets;

namespace Ambry.Backup.Format;

/// <summary>
/// The backups in one target, under one key. Every fault is a <see cref="BackupException"/>. Reading needs no marker,
/// so a damaged one stops no restore. Thread safe.
/// </summary>
/// <param name="target">Belongs to the caller.</param>
public sealed class BackupRepository(IBackupTarget target, BackupKey key)
{
    private const int MarkerBytesMax = 4096;

    /// <summary>Most manifests are smaller, and take one request.</summary>
    private const int FirstReadBytes = 256 << 10;

    public IBackupTarget Target => target;

    internal BackupKey Key => key;

    /// <summary>Marks an unused target as a store's, and then checks it as <see cref="RequireAsync"/> does.</summary>
    public async Task ClaimAsync(string store, CancellationToken token)
    {
        if (await FindMarkerAsync(token) is null)
        {
            // Manifests without a marker may be another store's, and this store's runs would prune them.
            if (await ListIdsAsync(token) is [.., var newest]
                && (await ReadManifestAsync(newest, token)).Backup.Store is var owner && owner != store)
            {
                throw OtherStore(owner);
            }

            var marker = new TargetMarker(ManifestCodec.Format, store, key.CheckFor(store));
            byte[] text = [.. JsonSerializer.SerializeToUtf8Bytes(marker, FormatJson.Default.TargetMarker), (byte)'\n'];
            await target.WriteAsync(BackupNames.Marker, text, lockedUntil: null, token);
        }

        await RequireAsync(store, token);
    }

    /// <summary>Checks that the target is there, and is this store's under this key.</summary>
    public async Task RequireAsync(string store, CancellationToken token)
    {
        TargetMarker marker = await FindMarkerAsync(token) ?? throw BackupNames.NoMarker(target.Name);
        if (marker.Store != store)
        {
            throw OtherStore(marker.Store);
        }

        if (!Fits(marker))
        {
            throw WrongKey();
        }
    }

    /// <summary>The id of the store that has claimed the target; null if none has.</summary>
    public async Task<string?> FindOwnerAsync(CancellationToken token) => (await FindMarkerAsync(token))?.Store;

    /// <summary>The names of all manifests, by ascending run, without reading them.</summary>
    public async Task<IReadOnlyList<string>> ListIdsAsync(CancellationToken token) =>
    [
        .. (await target.ListAsync(BackupNames.Manifests, token))
            .Select(file => BackupNames.NameIn(file.Path)).Where(BackupNames.IsId),
    ];

    /// <summary>
    /// Reads every manifest, by ascending run, also the partial ones. Fails for a wrong key, and for a place without
    /// backups that no store has claimed.
    /// </summary>
    public Task<IReadOnlyList<ListedBackup>> ListAsync(CancellationToken token) => ListFromAsync(_ => false, token);

    /// <summary>The same, but reads no run before the newest one that suffices.</summary>
    public async Task<IReadOnlyList<ListedBackup>> ListFromAsync(
        Func<BackupSummary, bool> suffices, CancellationToken token)
    {
        List<ListedBackup> found = [];
        long first = 0;
        foreach (string id in (await ListIdsAsync(token)).Reverse().TakeWhile(one => BackupNames.RunOf(one) >= first))
        {
            try
            {
                BackupSummary summary = (await ReadManifestAsync(id, token)).Backup;
                found.Add(new(id, summary, Fault: null));
                first = suffices(summary) ? summary.Run : first;
            }
            catch (BackupException fault) when (
                fault.IsLoss || fault.Fault is BackupFault.WrongKey or BackupFault.NewerFormat)
            {
                // A missing one was pruned since the listing.
                found.AddRange(fault.Fault == BackupFault.Missing ? [] : [new ListedBackup(id, null, fault)]);
            }
        }

        found.Reverse();
        bool isKeyWrong = found.Count > 0
            ? found.TrueForAll(one => one.Summary is null)
                && found.Exists(one => one.Fault?.Fault == BackupFault.WrongKey)
            : !Fits(await FindMarkerAsync(token) ?? throw BackupNames.NoMarker(target.Name));
        return isKeyWrong ? throw WrongKey() : found;
    }

    public async Task<BackupManifest> ReadManifestAsync(string id, CancellationToken token)
    {
        string path = BackupNames.IsId(id)
            ? BackupNames.OfManifest(id)
            : throw new BackupException(BackupFault.Missing, $"{target.Name} has no backup {id}.");
        try
        {
            return ManifestCodec.Decode(AgeFile.Decrypt(key, await ReadWholeAsync(path, token), path), id);
        }
        catch (BackupException fault) when (fault.Fault == BackupFault.WrongKey)
        {
            Task<TargetMarker?> reading = FindMarkerAsync(token);
            throw await reading.CatchAsync() is null && await reading is { } marker && Fits(marker)
                ? BackupException.Damaged(path, "the backup's key does not open it")
                : WrongKey();
        }
    }

    /// <summary>The caller disposes the reader. A partial manifest is refused.</summary>
    public BackupReader OpenReader(BackupManifest manifest) => manifest.Backup.IsPartial
        ? throw new BackupException(BackupFault.Missing, $"{manifest.Backup.Id} is of a run that did not finish.")
        : new BackupReader(this, manifest);

    internal async Task WriteManifestAsync(BackupManifest manifest, CancellationToken token)
    {
        byte[] file = AgeFile.Encrypt(key, ManifestCodec.Encode(manifest).Span);
        await target.WriteAsync(BackupNames.OfManifest(manifest.Backup.Id), file, manifest.Backup.LockedUntil, token);
    }

    private async Task<byte[]> ReadWholeAsync(string path, CancellationToken token)
    {
        byte[] bytes = [];
        int count = 0;
        while (count == bytes.Length)
        {
            if (count >= ManifestCodec.BytesMax)
            {
                throw BackupException.Damaged(path, "it is too large");
            }

            Array.Resize(ref bytes, Math.Max(FirstReadBytes, 2 * count));
            count += await target.ReadAsync(path, count, bytes.AsMemory(count), token);

            // A large file that is not ours is refused before it takes memory.
            AgeHeader.Open(key, bytes.AsSpan(0, count), path);
        }

        return bytes[..count];
    }

    private async Task<TargetMarker?> FindMarkerAsync(CancellationToken token)
    {
        byte[] text = new byte[MarkerBytesMax];
        try
        {
            text = text[..await target.ReadAsync(BackupNames.Marker, 0, text, token)];
        }
        catch (BackupException fault) when (fault.Fault == BackupFault.Missing)
        {
            return null;
        }

        int? format = ManifestCodec.TryParse(text, FormatJson.Default.FormatNumber)?.Format;
        ManifestCodec.RequireKnownFormat(format, BackupNames.Marker);
        return ManifestCodec.TryParse(text, FormatJson.Default.TargetMarker)
            ?? throw BackupException.Damaged(BackupNames.Marker, "delete it, and repeat 'add' with --take-over");
    }

    private bool Fits(TargetMarker marker) => marker.KeyCheck == key.CheckFor(marker.Store);

    private BackupException WrongKey() =>
        new(BackupFault.WrongKey, $"The backups in {target.Name} were written with another key.");

    private BackupException OtherStore(string owner) => new(
        BackupFault.OtherStore,
        $"{target.Name} holds the backups of another store ({owner}). Give each store its own folder or prefix. If "
        + "that store is lost, first bring its objects back with 'ambryctl backup restore'.");
}

/// <summary>A manifest in a target, with either its summary or the reason why it cannot be read.</summary>
public sealed record ListedBackup(string Id, BackupSummary? Summary, BackupException? Fault)
{
    public long Run => BackupNames.RunOf(Id);
}
