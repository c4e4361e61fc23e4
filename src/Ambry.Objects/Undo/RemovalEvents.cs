using Ambry.Metadata;
using Ambry.Metadata.Undo;

namespace Ambry.Objects.Undo;

/// <summary>
/// Lists a bucket's removals as events, newest first; see ADR 0159. An event has all deletions, or all overwrites, of
/// one caller within its span, so the span and the caller select exactly its objects. Thread safe.
/// </summary>
public sealed class RemovalEvents(Trash trash, ObjectUndo undo)
{
    /// <summary>A longer pause ends an event. It outlasts an election, and a client's next listing.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    /// <summary>This ends an event between two top folders. It is less than a person needs for a command.</summary>
    private static readonly TimeSpan FolderPause = TimeSpan.FromSeconds(1);

    /// <summary>Returns a page. Its oldest events may go on in the next, and the console joins them alike.</summary>
    /// <param name="isVisible">Leaves out the rows that the caller may not see.</param>
    /// <exception cref="IOException">A shard is unavailable.</exception>
    public async Task<EventPage> ListAsync(
        TrashRange range, DateTimeOffset? until, Func<TrashRow, bool> isVisible, CancellationToken token)
    {
        var page = await ReadAsync(range, until, token);
        var rows = page.Rows.Where(row => !row.Version.IsDeleteMarker && isVisible(row))
            .OrderByDescending(row => row.Removal.At).ThenByDescending(row => row.Id).ToList();
        var states = await undo.ReadStatesAsync(range.Bucket, rows, token);
        List<RemovalEvent> events = [];
        Dictionary<(string By, bool IsOverwrite), int> open = [];
        foreach (var (row, state) in rows.Zip(states))
        {
            var kind = (row.Removal.By, row.IsReplaced);
            if (!open.TryGetValue(kind, out int at) || !Continues(events[at], row))
            {
                open[kind] = at = events.Count;
                events.Add(new(row.Removal.By, row.IsReplaced, row.Removal.At, row.Key, row.Key)
                {
                    Folder = row.Key.Bytes,
                });
            }

            events[at] = Add(events[at], row, state);
        }

        return new(events, page.NextUntil, await trash.FindHorizonAsync(range.Bucket, token));
    }

    private static bool Continues(RemovalEvent later, TrashRow row) => later.Since - row.Removal.At
        <= (TopOf(later.FirstKey.Span).SequenceEqual(TopOf(row.Key.Span)) ? Pause : FolderPause);

    private static ReadOnlySpan<byte> TopOf(ReadOnlySpan<byte> key) => key[..(key.IndexOf((byte)'/') + 1)];

    private static RemovalEvent Add(RemovalEvent sum, TrashRow row, KeyContent state)
    {
        var common = sum.Folder[..sum.Folder.Span.CommonPrefixLength(row.Key.Span)];
        return sum with
        {
            Since = row.Removal.At,
            FirstKey = row.Key,
            Folder = common[..(common.Span.LastIndexOf((byte)'/') + 1)],
            Objects = sum.Objects + 1,
            SizeBytes = sum.SizeBytes + row.Version.SizeBytes,
            Absent = sum.Absent + (state == KeyContent.Absent ? 1 : 0),
            Restored = sum.Restored + (state == KeyContent.Same ? 1 : 0),
        };
    }

    /// <summary>In a busy bucket, the few rows of one folder are found sooner by key than by time.</summary>
    private async Task<TimelinePage> ReadAsync(TrashRange range, DateTimeOffset? until, CancellationToken token) =>
        until is null && !range.Prefix.IsEmpty
        && await trash.WalkAsync(range, token).Take(TrashTimeline.PageRows).ToListAsync(token)
            is { Count: < TrashTimeline.PageRows } all
            ? new(all, NextUntil: null)
            : await trash.Timeline.ReadAsync(range.Bucket, range.Prefix, until, token);
}

/// <param name="NextUntil">The end of the next page; null at the last.</param>
/// <param name="Horizon">See <see cref="Trash.FindHorizonAsync"/>.</param>
public sealed record EventPage(IReadOnlyList<RemovalEvent> Events, DateTimeOffset? NextUntil, DateTimeOffset Horizon);

/// <param name="By">Empty if unknown.</param>
/// <param name="FirstKey">The key that was removed first.</param>
public sealed record RemovalEvent(
    string By, bool IsOverwrite, DateTimeOffset Until, ObjectKey FirstKey, ObjectKey LastKey)
{
    public DateTimeOffset Since { get; init; }

    /// <summary>The deepest folder with all its keys.</summary>
    public ReadOnlyMemory<byte> Folder { get; init; }

    /// <summary>Each removal counts, also a second one of a key.</summary>
    public int Objects { get; init; }

    public long SizeBytes { get; init; }

    /// <summary>The objects whose keys have nothing in their place.</summary>
    public int Absent { get; init; }

    public int Restored { get; init; }
}
