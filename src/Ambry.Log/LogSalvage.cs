using System.Runtime.CompilerServices;
using Ambry.Disks;

namespace Ambry.Log;

/// <summary>
/// Makes one log of all intact records in a folder whose files come from different moments, as in a copy of a running
/// store. Missing records become gaps, like those of a compaction. The rules:
/// docs/adr/0149-salvage-keeps-every-intact-record.md. Used once, while the log is closed.
/// </summary>
/// <remarks>
/// Durability order: a new tail, whose number keeps the old manifest from opening; the copied records; the manifest;
/// and only then the originals move aside. A second run finds every record after an interruption.
/// </remarks>
/// <param name="aside">The folder for the files that are replaced. It is created when needed.</param>
public sealed class LogSalvage(IDisk disk, string folder, string aside)
{
    private const int BlockBytes = 1024 * 1024;

    private readonly List<ManifestEntry> _entries = [];
    private Guid _logId;
    private long _segmentBytes;
    private uint _nextCompacted;

    /// <summary>Reads the intact records of all segments, by their numbers. Changes nothing.</summary>
    /// <returns>Records whose memory is valid until the next step.</returns>
    public static async IAsyncEnumerable<LogRecord> ReadIntactAsync(
        IDisk disk, string folder, [EnumeratorCancellation] CancellationToken token)
    {
        Guid logId = SegmentSurvey.FindLogId((await SegmentSurvey.ReadHeadersAsync(disk, folder, token)).Values)
            ?? Guid.Empty;
        foreach (uint number in SegmentRecovery.SegmentNumbers(disk, folder))
        {
            await foreach (((_, uint offset, LogRecordHeader header), ReadOnlyMemory<byte> bytes) in
                SegmentSurvey.ScanAsync(disk, folder, logId, number, token).Where(found => !found.Bytes.IsEmpty))
            {
                yield return new LogRecord(header, new LogPosition(number, offset), Part(0), Part(1), Part(2), Part(3));

                ReadOnlyMemory<byte> Part(int part) => bytes.Slice(
                    (int)RecordCodec.OffsetOf(header.Lengths, part), RecordCodec.LengthOf(header.Lengths, part));
            }
        }
    }

    /// <summary>Returns false if the log was whole, and is unchanged.</summary>
    /// <param name="progress">Receives the number of segments that are read, and of all.</param>
    /// <exception cref="IOException">The disk failed or is full. No record is lost.</exception>
    public async ValueTask<bool> RunAsync(Action<int, int>? progress, CancellationToken token)
    {
        List<uint> numbers = SegmentRecovery.SegmentNumbers(disk, folder);
        Dictionary<uint, SegmentHeader> headers = await SegmentSurvey.ReadHeadersAsync(disk, folder, token);
        LogManifest? manifest = await TryReadManifestAsync(token);
        if ((SegmentSurvey.FindLogId(headers.Values) ?? manifest?.LogId) is not { } logId)
        {
            return await SetAsideAsync([LogManifest.FileName, .. numbers.Select(LogSegment.FileName)], token);
        }

        List<SegmentSurvey> segments = [];
        foreach (uint number in numbers)
        {
            progress?.Invoke(segments.Count, numbers.Count);
            SegmentHeader? header = headers.TryGetValue(number, out SegmentHeader found) ? found : null;
            segments.Add(await SegmentSurvey.RunAsync(disk, folder, logId, number, header, token));
        }

        // An erasure that is left out costs nothing but space, and the next pass repeats it.
        await SetAsideAsync([EraseJournal.FileName], token);
        bool fits = disk.FileExists($"{folder}/{LogManifest.FileName}") == (manifest?.LogId == logId);
        if (fits && SalvagePlan.IsWhole(manifest, segments))
        {
            return false;
        }

        _logId = logId;
        await RewriteAsync(manifest, segments, token);
        return true;
    }

    private async ValueTask<LogManifest?> TryReadManifestAsync(CancellationToken token)
    {
        try
        {
            return await new ManifestFile(disk, folder).ReadAsync(token);
        }
        catch (CorruptRecordException)
        {
            // The segments have all that a new one needs.
            return null;
        }
    }

    private async ValueTask RewriteAsync(LogManifest? former, List<SegmentSurvey> segments, CancellationToken token)
    {
        var plan = new SalvagePlan(disk, folder, _logId);
        await plan.MakeAsync(segments, token);
        _segmentBytes = segments.Select(segment => Math.Max(segment.Header?.SizeBytes ?? 0, segment.EndOffset))
            .Append(AppendLogOptions.MinSegmentBytes).Max();
        _nextCompacted = segments.Select(segment => segment.Number + 1)
            .Append(former?.NextCompacted ?? LogSegmentState.FirstCompactedNumber).Max();
        long nextLsn = segments.Select(segment => segment.NextLsn).Append(1).Max();

        // The gap in the numbers keeps the last segment listed, with its true end, in every later manifest.
        uint tail = 2 + segments.Where(segment => !segment.IsCompacted).Select(segment => segment.Number)
            .Append(former?.OrdinaryFrom ?? 0).Max();
        var header = new SegmentHeader(_logId, tail, _segmentBytes, nextLsn + plan.Rivals.Count);
        (await SegmentFiles.CreateAsync(disk, folder, header, preallocate: false, pool: null, token)).Release();

        _entries.AddRange(plan.Kept.Select(kept => kept.IsCompacted
            ? new ManifestEntry(kept.Number, kept.FirstLsn, kept.LastLsn, kept.EndOffset, kept.Records)
            : new ManifestEntry(kept.Number, kept.FirstLsn, kept.LastLsn, 0, 0)));
        plan.Copied.Add(
            [.. plan.Rivals.Select((rival, i) => rival with { Header = rival.Header with { Lsn = nextLsn + i } })]);
        foreach (List<FoundRecord> run in plan.Copied)
        {
            for (int done = 0; done < run.Count;)
            {
                done = await CopyAsync(run, done, token);
            }
        }

        await disk.SyncDirectoryAsync(folder, token);
        var file = new ManifestFile(disk, folder);
        await file.StageAsync(new(_logId, tail, _nextCompacted, [.. _entries.OrderBy(entry => entry.FirstLsn)]), token);
        await SetAsideAsync([LogManifest.FileName], token);
        await file.PublishAsync();
        IEnumerable<uint> replaced = segments.Select(one => one.Number).Except(plan.Kept.Select(one => one.Number));
        await SetAsideAsync([.. replaced.Select(LogSegment.FileName)], token);
    }

    /// <summary>Fills one new segment, and returns the place in the run at which the next one begins.</summary>
    private async ValueTask<int> CopyAsync(List<FoundRecord> run, int from, CancellationToken token)
    {
        var header = new SegmentHeader(_logId, _nextCompacted++, _segmentBytes, run[from].Header.Lsn);
        LogSegment segment = await SegmentFiles.CreateBareAsync(disk, folder, header, preallocate: false, pool: null);
        using var target = new RewriteTarget(BlockBytes);
        IDiskFile? source = null;
        try
        {
            target.Start(segment);
            int next = from;
            for (byte[] buffer = []; next < run.Count && target.Fits(run[next].SizeBytes); next++)
            {
                FoundRecord record = run[next];
                if (source is null || record.Segment != run[next - 1].Segment)
                {
                    source?.Dispose();
                    source = disk.Open(SegmentSurvey.PathOf(folder, record.Segment), create: false);
                }

                buffer = buffer.Length < record.SizeBytes ? new byte[record.SizeBytes] : buffer;
                Memory<byte> bytes = buffer.AsMemory(0, record.SizeBytes);
                if (await SegmentRecovery.ReadFullyAsync(source, record.Offset, bytes, token) < bytes.Length
                    || !RecordCodec.PartsAreIntact(record.Header, bytes.Span))
                {
                    throw new IOException($"Segment {record.Segment} of {folder} changed while it was read.");
                }

                await target.AddAsync(record.Header, bytes);
            }

            await target.FlushAsync();
            await segment.File.SyncAsync(token);
            _entries.Add(
                new(header.Number, header.FirstLsn, run[next - 1].Header.Lsn, target.EndOffset, target.Records));
            return next;
        }
        finally
        {
            source?.Dispose();
            segment.Release();
        }
    }

    /// <summary>Returns whether any of the files existed.</summary>
    private async ValueTask<bool> SetAsideAsync(string[] names, CancellationToken token)
    {
        string[] present = Array.FindAll(names, name => disk.FileExists($"{folder}/{name}"));
        if (present.Length == 0)
        {
            return false;
        }

        disk.CreateDirectory(aside);
        for (string parent = aside; parent.Length > 0;)
        {
            parent = parent[..Math.Max(0, parent.LastIndexOf('/'))];
            await disk.SyncDirectoryAsync(parent, token);
        }

        // With its own name, a segment would make the folder a damaged log for `ambryctl verify`.
        Array.ForEach(present, name => disk.Rename($"{folder}/{name}", $"{aside}/{name}.original"));
        await disk.SyncDirectoryAsync(aside, token);
        await disk.SyncDirectoryAsync(folder, token);
        return true;
    }
}
