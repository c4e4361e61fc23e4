using System.Buffers.Text;
using Ambry.Gateway.InProcess;
using Ambry.Metadata;
using Ambry.Metadata.Search;
using Ambry.Objects;

namespace Ambry.Gateway.Search;

/// <summary>
/// Collects one page of a search, step by step. Its cursor is always a key that a listing shows, and never that of a
/// deleted object. Used once.
/// </summary>
internal sealed class SearchRun(
    IObjectStore store,
    InProcessCall call,
    SearchRights rights,
    SearchStep first,
    SearchPace.Turn turn,
    GatewayMetrics metrics)
{
    private const int ListedItems = 1000;

    /// <summary>A page without a limit ends with the step that reaches this many matches.</summary>
    private const int MatchesMax = 1000;

    /// <summary>Progress appears this often.</summary>
    private static readonly TimeSpan PageTime = TimeSpan.FromMilliseconds(250);

    /// <summary>With costly policies or slow look-ups, a page ends within a step.</summary>
    private static readonly TimeSpan PageTimeMax = TimeSpan.FromSeconds(2);

    private readonly SearchTally _matches = new(first.Order, first.Limit);
    private bool _isListing;
    private long _examined;
    private long _withheld;
    private long _pending;

    public async Task<SearchPage> ReadAsync(bool isShallow)
    {
        _isListing = isShallow;
        for (var step = first with { Defers = rights.DifferByObject }; ;)
        {
            var range = await DecideAsync(await ReadAsync(step, isShallow));
            _matches.Add(range.Matches);
            _examined += range.Examined;
            metrics.Searched(_isListing ? "listing" : "shards", range.Examined);
            await turn.YieldAsync(call.Aborted);
            bool isFull = turn.Elapsed >= PageTime || (step.Limit == int.MaxValue && _matches.Count >= MatchesMax);
            if (range.Next.IsEmpty || (isFull && !range.Last.IsEmpty))
            {
                string? cursor = range.Next.IsEmpty ? null : Base64Url.EncodeToString(range.Last.Span);
                bool isImporting = call.Approved.HasSetting(BucketSettingNames.Import)
                    && !call.Approved.HasSetting(BucketSettingNames.Fallback);
                return new SearchPage(_matches, cursor, _examined, _withheld, _pending, isImporting);
            }

            step = step with { After = range.Next };
        }
    }

    private async Task<SearchedRange> ReadAsync(SearchStep step, bool isShallow)
    {
        if (!_isListing
            && await store.SearchAsync(call.Bucket, step, call.Aborted) is { Error: not ObjectError.NotUpgraded } found)
        {
            return found.Require(call);
        }

        _isListing = true;
        var query = new ListQuery(step.Prefix, isShallow ? "/"u8.ToArray() : [], step.After, ListedItems);
        var page = (await store.ListObjectsAsync(call.Bucket, query, call.Aborted)).Require(call);
        ListItem[] objects = [.. page.Items.Where(item => !item.IsCommonPrefix)];
        var last = page.IsTruncated ? page.Items[^1].Key : default;
        return new SearchedRange(new(step.Order, step.Limit), objects, objects.Length, last, last);
    }

    /// <summary>Decides on the candidates, and returns the part of the range that is done.</summary>
    private async Task<SearchedRange> DecideAsync(SearchedRange range)
    {
        // The matches that the shards have counted cannot be divided.
        bool mayEndEarly = _isListing || rights.DifferByObject;
        for (int done = 1; done <= range.Candidates.Count; done++)
        {
            var item = range.Candidates[done - 1];
            await ExamineAsync(item);
            await turn.YieldAsync(call.Aborted);
            if (mayEndEarly && done < range.Candidates.Count && turn.Elapsed >= PageTimeMax)
            {
                return range with { Examined = done, Last = item.Key, Next = item.Key };
            }
        }

        return range;
    }

    private ValueTask ExamineAsync(ListItem item)
    {
        var listed = item.ReadFields();
        if (!first.Filter.MatchesName(item.Key.Span[first.FolderBytes..])
            || !first.Filter.MatchesListed(listed.SizeBytes, listed.LastModified))
        {
            return default;
        }

        if (!rights.MayList(item.Key))
        {
            _withheld++;
        }
        else if (first.Filter.ReadsDetails)
        {
            return ExamineDetailsAsync(item.Key, item.Version!);
        }
        else
        {
            _matches.Add(item.Key.Span, listed.SizeBytes, listed.LastModified);
        }

        return default;
    }

    private async ValueTask ExamineDetailsAsync(ReadOnlyMemory<byte> key, ObjectVersion version)
    {
        // A look-up would copy the object, beyond the rate that its import has been given.
        if (version.ReferenceId == Guid.Empty)
        {
            _pending++;
            return;
        }

        // A listing drops the tags of large versions.
        if (_isListing && (first.Filter.Tags.Count > 0 || rights.ReadTags))
        {
            var found = await call.TargetFor(key).InspectAsync(store, call.Aborted);
            if (found.Error != ObjectError.None)
            {
                return;
            }

            version = found.Value!.Version;
        }

        if (!rights.MayTest(key, version))
        {
            _withheld++;
        }
        else if (first.Filter.MatchesDetails(version)
            && first.Filter.MatchesListed(version.SizeBytes, version.LastModified))
        {
            _matches.Add(key.Span, version.SizeBytes, version.LastModified);
        }
    }
}
