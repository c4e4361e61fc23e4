using Ambry.Disks;

namespace Ambry.Log;

/// <summary>
/// Decides which segments of a damaged log stay as they are, and which records are copied out of the others. Its
/// memory grows with the records of the segments that overlap or are damaged. Used once.
/// </summary>
internal sealed class SalvagePlan(IDisk disk, string folder, Guid logId)
{
    public List<SegmentSurvey> Kept { get; } = [];

    /// <summary>Runs of records in the order of their LSNs. No kept segment lies within a run.</summary>
    public List<List<FoundRecord>> Copied { get; } = [];

    /// <summary>Records whose LSN another record has too, because two writers shared the log.</summary>
    public List<FoundRecord> Rivals { get; } = [];

    /// <summary>Whether the files are exactly the log that the manifest describes, with every record intact.</summary>
    public static bool IsWhole(LogManifest? manifest, List<SegmentSurvey> segments)
    {
        Dictionary<uint, SegmentSurvey> rest = segments.ToDictionary(segment => segment.Number);
        foreach (ManifestEntry entry in manifest?.Entries ?? [])
        {
            if (!rest.Remove(entry.Number, out SegmentSurvey? listed) || (entry.IsCompacted
                ? listed.EndOffset != entry.EndOffset || listed.Records != entry.Records
                : listed.LastLsn != entry.LastLsn))
            {
                return false;
            }
        }

        uint number = manifest?.OrdinaryFrom ?? 0;
        long? next = null;
        foreach (SegmentSurvey segment in rest.Values.OrderBy(segment => segment.Number))
        {
            if (segment.Number != number++ || (next is not null && segment.Header?.FirstLsn != next))
            {
                return false;
            }

            next = segment.NextLsn;
        }

        return next is not null && segments.TrueForAll(segment => segment.IsClean);
    }

    public async ValueTask MakeAsync(List<SegmentSurvey> segments, CancellationToken token)
    {
        // The log takes the end of an ordinary segment from the next one's header.
        var firstLsns = segments.ToDictionary(segment => segment.Number, segment => segment.Header?.FirstLsn);
        IEnumerable<SegmentSurvey> used = segments.Where(segment => segment.Records > 0).Select(segment =>
            !segment.IsCompacted && firstLsns.GetValueOrDefault(segment.Number + 1) is { } next
                && next != segment.NextLsn
                ? segment with { IsClean = false }
                : segment);
        foreach (List<SegmentSurvey> group in Overlapping(used))
        {
            Dictionary<uint, List<FoundRecord>> records = [];
            foreach (SegmentSurvey segment in group.Where(_ => group is not [{ IsClean: true }]))
            {
                records[segment.Number] = await SegmentSurvey.ScanAsync(disk, folder, logId, segment.Number, token)
                    .Where(found => !found.Bytes.IsEmpty).Select(found => found.Record).ToListAsync(token);
            }

            foreach (List<SegmentSurvey> needed in Overlapping(group is [_] ? group : WithoutRepeats(group, records)))
            {
                Add(needed, records);
            }
        }
    }

    private static List<List<SegmentSurvey>> Overlapping(IEnumerable<SegmentSurvey> segments)
    {
        List<List<SegmentSurvey>> groups = [];
        long last = 0;
        foreach (SegmentSurvey segment in segments.OrderBy(segment => segment.FirstLsn))
        {
            if (segment.FirstLsn > last)
            {
                groups.Add([]);
            }

            groups[^1].Add(segment);
            last = Math.Max(last, segment.LastLsn);
        }

        return groups;
    }

    /// <summary>Leaves out the segments whose records the others have, such as the target of a compaction.</summary>
    private static List<SegmentSurvey> WithoutRepeats(
        List<SegmentSurvey> group, Dictionary<uint, List<FoundRecord>> records)
    {
        var identities = records.ToDictionary(
            file => file.Key, file => file.Value.Select(record => record.Identity).Distinct().ToList());
        var copies = identities.Values.SelectMany(file => file).CountBy(identity => identity).ToDictionary();
        List<SegmentSurvey> needed = [];
        foreach (SegmentSurvey segment in group.OrderBy(one => (one.IsClean, !one.IsCompacted, one.Records)))
        {
            if (identities[segment.Number].TrueForAll(identity => copies[identity] > 1))
            {
                identities[segment.Number].ForEach(identity => copies[identity]--);
            }
            else
            {
                needed.Add(segment);
            }
        }

        return needed;
    }

    private void Add(List<SegmentSurvey> group, Dictionary<uint, List<FoundRecord>> records)
    {
        if (group is [{ IsClean: true } only])
        {
            Kept.Add(only);
            return;
        }

        List<FoundRecord> run = [];
        foreach (FoundRecord record in group.SelectMany(segment => records[segment.Number])
            .DistinctBy(record => record.Identity).OrderBy(record => record.Header.Lsn))
        {
            (run is [.., var last] && last.Header.Lsn == record.Header.Lsn ? Rivals : run).Add(record);
        }

        Copied.Add(run);
    }
}
