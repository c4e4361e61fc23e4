using Ambry.Backup.Format;
using Ambry.Import;
using Ambry.Import.Copying;
using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Metadata.Importing;
using Ambry.Objects;

namespace Ambry.Backup.Restore;

/// <summary>What the keys of one bucket share. Immutable.</summary>
/// <param name="Here">Null in a dry run, for a bucket that does not exist yet.</param>
internal sealed record BucketRestore(
    ImportServices Services, Patience Patience, BackupSource Source, BucketRecord? Here)
{
    /// <summary>Whether all versions here are newer than the backup, because the bucket began with it.</summary>
    public bool IsNew { get; init; }

    /// <inheritdoc cref="DestinationKind.Closed"/>
    public bool IsClosed { get; init; }

    public bool IsDryRun { get; init; }

    /// <summary>Tells a dry run, which reads no content, what is gone.</summary>
    public PackSurvey? Survey { get; init; }

    public Guid Fallback { get; } = Here is null ? default : BucketSetup.FallbackOf(Here);
}

/// <summary>A row with its version as it is stored here.</summary>
internal sealed record RestoredRow(BackupRow Row, SourceVersion Version, KeyAccess Keys);

/// <summary>
/// Restores one key, in slices of any number. The newest version comes first, and the others only once it is here, so
/// the key never shows a version that a newer one hid. A slice may be repeated, also beside a fall-back. One caller
/// adds the slices; each runs after the one before. The results may be read once the last has ended.
/// </summary>
internal sealed class KeyRestore(BucketRestore bucket, ObjectKey key)
{
    private const string Elsewhere = "restore it with --to, and copy it back";

    /// <summary>A key's further problems are only counted.</summary>
    private const int ProblemsMax = 10;

    /// <summary>The older versions of a long history share the syncs of the logs.</summary>
    private const int SmallVersionsInFlight = 32;

    private const int SmallBytesMax = 32 << 10;

    private readonly ImportServices _services = bucket.Services;
    private Task _last = Task.CompletedTask;
    private volatile Mode _mode;
    private long _restored;
    private long _restoredBytes;
    private long _present;
    private long _kept;

    private enum Mode
    {
        Unknown,

        /// <summary>It had no version.</summary>
        Empty,

        /// <summary>It may have some of the versions, and takes the others.</summary>
        Filling,

        /// <summary>Its versions were written here, and a restored one would lie below them all.</summary>
        Comparing,

        Present,

        /// <summary>A client has changed it during the fall-back.</summary>
        Kept,

        Stopped,
    }

    public ObjectKey Key => key;

    public long Versions { get; private set; }

    public long Bytes { get; private set; }

    public long Restored => _restored;

    public long RestoredBytes => _restoredBytes;

    public long Present => _present;

    /// <summary>The versions that a client's change has made obsolete.</summary>
    public long Kept => _kept;

    public List<string> Problems { get; } = [];

    /// <summary>Set before the last slice if further versions of the key are in a damaged page.</summary>
    public bool IsCutOff { get; set; }

    public Task AddAsync(IReadOnlyList<RestoredRow> rows, bool isLast, CancellationToken token) =>
        _last = RunAsync(_last, rows, isLast, token);

    private async Task RunAsync(Task before, IReadOnlyList<RestoredRow> rows, bool isLast, CancellationToken token)
    {
        await before;
        int together = rows.All(row => row.Version.SizeBytes <= SmallBytesMax) ? SmallVersionsInFlight : 1;
        RestoredRow[][] newest = rows is [{ Version.IsLatest: true } first, ..] ? [[first]] : [];
        foreach (RestoredRow[] some in newest.Concat(rows.Skip(newest.Length).Chunk(together)))
        {
            await Task.WhenAll(some.Select(row => bucket.Patience.RepeatAsync(stop => RestoreAsync(row, stop), token)));
        }

        (Versions, Bytes) = (Versions + rows.Count, Bytes + rows.Sum(row => row.Row.Content.SizeBytes));

        // A marked key no longer depends on the backup's target.
        if (isLast && !IsCutOff && Problems is [] && _mode is Mode.Empty or Mode.Filling && bucket.Fallback != default
            && !bucket.IsDryRun)
        {
            await bucket.Patience.RepeatAsync(
                async stop => (await _services.Metadata.Imports
                    .MarkAsync(bucket.Here!, key, bucket.Fallback, KeyMark.Arrived, stop)).Require(),
                token);
        }
    }

    private async Task RestoreAsync(RestoredRow row, CancellationToken token)
    {
        SourceVersion version = row.Version;
        if (_mode == Mode.Unknown)
        {
            _mode = await ChooseModeAsync(version, token);
        }

        try
        {
            if (_mode == Mode.Kept)
            {
                Interlocked.Increment(ref _kept);
            }
            else if (_mode != Mode.Stopped)
            {
                await BringAsync(row, token);
            }
        }
        catch (IOException fault) when (
            fault is SourceException { Fault: not SourceFault.Unavailable } or StoreException { ConcernsOneKey: true })
        {
            Fail($"{version}: {fault.Message}");
            if (version.IsLatest)
            {
                _mode = Mode.Stopped;
            }
        }
    }

    private async Task<Mode> ChooseModeAsync(SourceVersion newest, CancellationToken token)
    {
        if (bucket.Here is not { } here)
        {
            return Mode.Empty;
        }

        ObjectVersion? current = Found(await _services.Metadata.FindObjectAsync(here, key, token));
        if (bucket.IsNew)
        {
            return await FindMarkAsync(token) switch
            {
                KeyMark.Changed => Mode.Kept,
                KeyMark.Arrived => Mode.Present,
                _ => current is null ? Mode.Empty : Mode.Filling,
            };
        }

        if (current is null || (VersionIds.Format(current) == KeyState.IdOf(newest) && newest.Matches(current)))
        {
            return current is null ? Mode.Empty
                : current.Number == newest.Saved!.Number ? Mode.Filling
                : Mode.Comparing;
        }

        Fail($"{key}: it has another {(current.IsDeleteMarker ? "delete marker" : "version")} here; {Elsewhere}");
        return Mode.Stopped;
    }

    private async Task BringAsync(RestoredRow row, CancellationToken token)
    {
        if (row.Keys == KeyAccess.InBackup)
        {
            throw SourceException.Refused("only the backup has its master key; add --with-keys");
        }

        if (row.Keys == KeyAccess.Disabled)
        {
            throw SourceException.Refused(
                "its master key was disabled at the backup; first disable this store's key of that name");
        }

        if (_mode == Mode.Present)
        {
            Interlocked.Increment(ref _present);
        }
        else if (_mode == Mode.Empty || !await TryCountAsync(row.Version, token))
        {
            await (_mode == Mode.Comparing
                ? throw SourceException.Refused($"it is missing below the versions here; {Elsewhere}")
                : InsertAsync(row, token));
        }

        if (row.Keys == KeyAccess.Lost)
        {
            Fail($"{row.Version}: neither the backup nor this store has its master key, so it cannot be read");
        }
    }

    private async Task InsertAsync(RestoredRow row, CancellationToken token)
    {
        if (bucket.IsDryRun && row.Row.Content.Extents.Select(one => bucket.Survey?.Lost.GetValueOrDefault(one.Pack))
            .FirstOrDefault(fault => fault is not null) is { } lost)
        {
            throw BackupSource.Translate(lost);
        }

        ObjectError error = ObjectError.None;
        if (!bucket.IsDryRun)
        {
            ObjectVersion saved = row.Version.Saved!;
            saved = bucket.IsClosed
                ? saved with { Owner = bucket.Here!.Owner, Fields = saved.Fields.With(VersionFields.Access, null) }
                : saved;
            await using Stream content = bucket.Source.Open(row.Row);
            error = await _services.Objects
                .InsertStoredAsync(bucket.Here!, key, bucket.Fallback, saved, content, token);
        }

        if (error == ObjectError.None)
        {
            Interlocked.Increment(ref _restored);
            Interlocked.Add(ref _restoredBytes, row.Version.SizeBytes);
        }
        else if (error != ObjectError.PreconditionFailed)
        {
            VersionCopier.Require(error);
        }
        else if (await FindMarkAsync(token) == KeyMark.Changed)
        {
            _mode = Mode.Kept;
            Interlocked.Increment(ref _kept);
        }
        else if (!await TryCountAsync(row.Version, token))
        {
            throw SourceException.Refused($"another version has its place here; {Elsewhere}");
        }
    }

    /// <summary>Returns false if the key has no version with this id.</summary>
    private async Task<bool> TryCountAsync(SourceVersion version, CancellationToken token)
    {
        ObjectResult? found =
            await VersionLookup.FindAsync(_services.Metadata, bucket.Here!, key, KeyState.IdOf(version), token);
        if ((found is null ? null : Found(found.Value)) is not { } local)
        {
            return false;
        }

        if (version.Matches(local))
        {
            if (!bucket.IsNew && await _services.Objects.CheckContentAsync(local, token) is { } fault)
            {
                throw SourceException.Refused(
                    $"its content cannot be read here ({fault}); run 'ambryctl mapping lost drop', or {Elsewhere}");
            }

            Interlocked.Increment(ref _present);
        }
        else if (bucket.IsNew && !local.IsImported)
        {
            Interlocked.Increment(ref _kept);
        }
        else
        {
            throw SourceException.Refused($"another version has its id here; {Elsewhere}");
        }

        return true;
    }

    private async Task<KeyMark> FindMarkAsync(CancellationToken token) => bucket.Fallback == default
        ? KeyMark.None
        : await _services.Metadata.Imports.FindMarkAsync(bucket.Here!, key, bucket.Fallback, token);

    private static ObjectVersion? Found(ObjectResult result)
    {
        (result.Error is MetadataError.NoSuchKey or MetadataError.NoSuchVersion ? default : result.Error).Require();
        return result.Version;
    }

    private void Fail(string line)
    {
        lock (Problems)
        {
            Problems.AddRange(Problems.Count < ProblemsMax ? [line] : []);
        }
    }
}
