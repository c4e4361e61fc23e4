using System.Security.Cryptography;
using Ambry.Backup.Format;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.InProcess;
using Ambry.Identity.Kms;
using Ambry.Import;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.S3.Errors;

namespace Ambry.Backup.Restore;

/// <summary>
/// Rehearses a restore in a temporary store: it installs the settings, lets the buckets fall back to the backup, and
/// reads random versions as a client would. It starts no rule and no target. Used once.
/// </summary>
/// <param name="print">Receives each note and problem.</param>
internal sealed class Drill(BackupRestores restores, Action<PlainText> print) : IImportJob
{
    private const int SampleVersions = 1000;

    /// <summary>Of the sampled versions that do not fit, so many are read at their ends.</summary>
    private const int ProbesMax = 100;

    private const int ProbeBytes = 64 << 10;

    private readonly ImportServices _services = restores.Services;
    private readonly Dictionary<string, long> _counters = [];
    private readonly List<BackupRow> _sample = [];

    // The smallest version under each version of a master key.
    private readonly SortedDictionary<string, BackupRow> _byKey = new(StringComparer.Ordinal);

    /// <summary>The temporary store keeps a copy of what it reads.</summary>
    public long SampleBytesMax { get; init; } = 1L << 30;

    public long Problems => CountOf(ImportCounters.Problems);

    public long CountOf(string counter) => _counters.GetValueOrDefault(counter);

    public void Count(string counter, long value) => _counters[counter] = value;

    public ValueTask CheckpointAsync(ImportProgress progress) => ValueTask.CompletedTask;

    public void Note(PlainText line) => print(line);

    public void Fail(PlainText line)
    {
        this.Add(ImportCounters.Problems, 1);
        print($"problem: {line}");
    }

    /// <summary>Returns the last line of the report.</summary>
    /// <exception cref="IOException">The target or the temporary store fails.</exception>
    public async Task<string> RunAsync(BackupAccess access, DateTimeOffset? at, CancellationToken token)
    {
        await using BackupSource source = await restores.OpenAsync(
            access, repository => RestoreStart.ChooseAsync(repository, at, known: [], token), token);
        var (start, scope) = (new RestoreStart(restores), new RestoreScope(source.Manifest.Backup.Id, Bucket: null));
        var order = new RestoreOrder(access, scope, At: null) { HasFallback = true };
        ImportDefinition import = await start.RecordAsync(start.Define(order, scope, source.State), access, token);
        var run = new RestoreRun(_services, restores.Seal, source, import, this);
        run.Describe();
        foreach (BackupException lost in (await run.SurveyAsync(isProof: true, token)).Lost.Values)
        {
            Fail(BackupSource.Translate(lost).Message);
        }

        await run.SetUpAsync(token);
        await EnableKeysAsync(token);
        await ChooseAsync(source.Reader, token);
        (long read, long sealedOnly, long bytes) = (0, 0, 0);
        BackupRow[] whole = [.. _byKey.Values.Union(_sample.Where(one => FitsBudget(one.Version.SizeBytes)))];
        foreach (BackupRow row in whole)
        {
            bool isForeign = Envelope.Of(row.Version.Fields) is { } envelope
                && (envelope.Kind == EncryptionKind.Customer
                    || source.State.FindMasterKey(envelope.KeyName)?.VaultKey is not null);
            if (await TryReadAsync(source, row, isForeign, token))
            {
                (read, sealedOnly) = (read + 1, sealedOnly + (isForeign ? 1 : 0));
                bytes += row.Version.SizeBytes;
            }
        }

        await ProbeAsync(source, [.. _sample.Except(whole).Take(ProbesMax)], token);
        return $"Read {read:N0} of {source.Manifest.Backup.Versions:N0} versions with {bytes:N0} bytes, "
            + $"from {source.State.Buckets.Count:N0} buckets"
            + (sealedOnly > 0 ? $"; {sealedOnly:N0} only as ciphertext, as a client or Vault has their keys." : ".");
    }

    /// <summary>Otherwise a backup of large objects would pass without a byte of them being read.</summary>
    private async Task ProbeAsync(BackupSource source, BackupRow[] rows, CancellationToken token)
    {
        foreach (BackupRow row in rows)
        {
            try
            {
                long length = Math.Min(row.Content.SizeBytes, ProbeBytes);
                await using Stream end = source.Open(row, row.Content.SizeBytes - length, length);
                await end.CopyToAsync(Stream.Null, token);
            }
            catch (SourceException fault) when (fault.Fault != SourceFault.Unavailable)
            {
                Fail($"{row.Bucket}/{row.Key} (version {row.VersionId}): {fault.Message}");
            }
        }

        if (rows.Length > 0)
        {
            Note($"{rows.Length} larger versions were read only at their ends; 'ambryctl backup verify' reads all");
        }
    }

    private bool FitsBudget(long sizeBytes)
    {
        const string Counter = "bytes sampled";
        bool fits = CountOf(Counter) + sizeBytes <= SampleBytesMax;
        this.Add(Counter, fits ? sizeBytes : 0);
        return fits;
    }

    /// <summary>A key that was disabled at the backup must open its objects too.</summary>
    private async Task EnableKeysAsync(CancellationToken token)
    {
        var keys = new KmsKeyStore(_services.Metadata.Settings, restores.Seal, _services.Time);
        foreach (KmsKey key in (await keys.ListAsync(token)).Where(key => !key.IsEnabled))
        {
            await keys.ChangeAsync(key.Name, stored => stored! with { IsEnabled = true }, token);
        }
    }

    /// <summary>Reads the whole catalog, and keeps a uniform sample of its objects.</summary>
    private async Task ChooseAsync(BackupReader reader, CancellationToken token)
    {
        int seen = 0;
        foreach (PageEntry page in reader.Manifest.Pages)
        {
            try
            {
                IReadOnlyList<BackupRow> rows = await reader.ReadPageAsync(page, token);
                foreach (BackupRow row in rows.Where(one => !one.Version.IsDeleteMarker))
                {
                    Offer(row, ++seen);
                }
            }
            catch (BackupException fault) when (fault.IsLoss)
            {
                Fail($"{page.Bucket}/{page.First} to {page.Last}: {fault.Message}");
            }
        }
    }

    private void Offer(BackupRow row, int seen)
    {
        if (seen <= SampleVersions)
        {
            _sample.Add(row);
        }
        else if (_services.Ids.NextInt(seen) is < SampleVersions and var at)
        {
            _sample[at] = row;
        }

        if (Envelope.Of(row.Version.Fields) is { Kind: not EncryptionKind.Customer } envelope
            && $"{envelope.KeyName} {Convert.ToHexString([.. envelope.WrappedKey.Take(KeyVersion.IdBytes)])}" is var key
            && !(_byKey.GetValueOrDefault(key)?.Version.SizeBytes <= row.Version.SizeBytes))
        {
            _byKey[key] = row;
        }
    }

    /// <param name="isForeign">Checks only the stored bytes.</param>
    private async Task<bool> TryReadAsync(BackupSource source, BackupRow row, bool isForeign, CancellationToken token)
    {
        try
        {
            if (isForeign)
            {
                await using Stream stored = source.Open(row);
                await SHA256.HashDataAsync(stored, token);
                return true;
            }

            var get = new ReadRequest(row.Bucket, $"{row.Key}") { VersionId = row.VersionId };
            await using OpenedObject found = await _services.Gateway.InProcess.ReadAsync(_services.Maker, get, token);
            string hash = Convert.ToHexStringLower(await SHA256.HashDataAsync(found.Content, token));
            ObjectVersion saved = row.Version;

            // Each frame of encrypted content is authenticated as it is read.
            bool isPlain = Envelope.Of(saved.Fields) is null && saved.SizeBytes > 0;
            return (found.ETag, found.SizeBytes) == (saved.ETag, saved.SizeBytes)
                && (!isPlain || hash == row.Content.Sha256)
                ? true
                : throw SourceException.Damaged("a read returns another object");
        }
        catch (Exception fault) when (fault is S3Exception or InvalidDataException
            or (IOException and not SourceException { Fault: SourceFault.Unavailable }))
        {
            Fail($"{row.Bucket}/{row.Key} (version {row.VersionId}): {fault.Message}");
            return false;
        }
    }
}
