using System.Globalization;
using Ambry.Access.Records;
using Ambry.Disks;

namespace Ambry.Node.AccessLogs;

/// <param name="Cursor">Null begins at the newest record.</param>
internal sealed record LogQuery(
    AccessFilter Filter, int Limit, string? Cursor = null, DateTimeOffset? Since = null, DateTimeOffset? Until = null);

/// <param name="Cursor">Null when the search has reached the oldest record.</param>
internal sealed record LogPage(IReadOnlyList<AccessRecord> Records, string? Cursor);

/// <summary>One page of a search, which merges the categories by time, newest first. Not thread safe.</summary>
internal sealed class LogSearch(IDisk disk, LogFiles[] categories, LogQuery query, TimeProvider time)
{
    /// <summary>After this, a page ends early and its cursor continues the search.</summary>
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(3);

    /// <summary>Concurrent requests and corrections of the clock leave the lines slightly out of order.</summary>
    private static readonly TimeSpan DisorderMax = TimeSpan.FromMinutes(5);

    /// <summary>Only lines that contain this text are parsed, which is most of the work.</summary>
    private readonly byte[] _needle = AccessLines.Escape(query.Filter.RequestId ?? query.Filter.Key
        ?? query.Filter.Prefix ?? query.Filter.Principal ?? query.Filter.Address ?? query.Filter.Bucket ?? "")
        .ToArray();

    public async Task<LogPage> RunAsync(CancellationToken token)
    {
        long started = time.GetTimestamp();
        BackwardReader[] readers = OpenReaders();
        foreach (BackwardReader reader in readers)
        {
            await reader.MoveAsync(token);
        }

        List<AccessRecord> found = [];
        while (FindNewest(readers) is { } newest && !(query.Since - newest.Time > DisorderMax))
        {
            if (found.Count == query.Limit || time.GetElapsedTime(started) > TimeLimit)
            {
                return new LogPage(found, string.Join('.', readers.Select(reader => reader.Position)));
            }

            if (!(newest.Time < query.Since || newest.Time > query.Until) && newest.Line.Span.IndexOf(_needle) >= 0
                && AccessLines.Parse(newest.Line.Span) is { } record && query.Filter.Matches(record))
            {
                found.Add(record);
            }

            await newest.MoveAsync(token);
        }

        return new LogPage(found, Cursor: null);
    }

    private static BackwardReader? FindNewest(BackwardReader[] readers)
    {
        BackwardReader? newest = null;
        foreach (BackwardReader reader in readers)
        {
            if (!reader.Line.IsEmpty && (newest is null || reader.Time > newest.Time))
            {
                newest = reader;
            }
        }

        return newest;
    }

    private BackwardReader[] OpenReaders()
    {
        long[]? places = query.Cursor?.Split('.')
            .Select(text => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long n) ? n : -1)
            .ToArray();
        if (places is not null && (places.Length != 2 * categories.Length || places.Contains(-1)))
        {
            throw new FormatException("the cursor is not one that a search returned");
        }

        return
        [
            .. categories.Select((files, index) =>
                new BackwardReader(disk, files, places?[2 * index] ?? long.MaxValue, places?[(2 * index) + 1] ?? 0)),
        ];
    }
}
