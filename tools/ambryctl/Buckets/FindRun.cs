using Ambry.Admin.Api;
using Ambry.Protocol;

namespace Ambry.Control.Buckets;

/// <summary>
/// Reads the pages of a search and prints them. Only a search that has reached the last key prints its totals or a
/// ranking, and only one that could test every object ends with 0. Used once.
/// </summary>
/// <param name="request">Has no order if the objects are printed as they come.</param>
internal sealed class FindRun(FindRequest request, ControlStreams io, TextWriter output, bool printsJson)
{
    private FindPage _sum = new([], null, 0, 0, 0, 0, 0, Importing: false);
    private long _printed;

    public async Task<int> RunAsync(Func<FindRequest, Task<FindPage>> read)
    {
        try
        {
            do
            {
                var page = await read(request with { Cursor = _sum.Cursor, Limit = request.Limit - (int)_printed });
                io.Show("");
                await PrintAsync(request.Sort is null ? page.Objects : []);
                Add(page);
                io.Show($"{_sum.Examined:N0} objects examined, {_sum.Matched:N0} match");
            }
            while (_sum.Cursor is not null);
        }
        catch (Exception fault) when (fault is IOException or OperationCanceledException && _sum.Cursor is not null)
        {
            io.Show("");
            await io.Error.WriteLineAsync($"ambryctl: incomplete: the search stopped after {_sum.Examined} objects");
            throw;
        }

        io.Show("");
        await PrintAsync(_sum.Objects);
        return await FinishAsync();
    }

    private void Add(FindPage page) => _sum = new FindPage(
        request.Sort is null ? [] : [.. _sum.Objects.Concat(page.Objects).OrderBy(RankOf).Take(request.Limit!.Value)],
        page.Cursor,
        _sum.Matched + page.Matched,
        _sum.Bytes + Math.Min(page.Bytes, long.MaxValue - _sum.Bytes),
        _sum.Examined + page.Examined,
        _sum.Withheld + page.Withheld,
        _sum.Pending + page.Pending,
        _sum.Importing || page.Importing);

    /// <summary>Pages come in the order of their keys, so a stable sort keeps that order among equals.</summary>
    private long RankOf(FoundObject found) => request.Sort switch
    {
        "newest" => -found.Modified.UtcTicks,
        "oldest" => found.Modified.UtcTicks,
        "largest" => -found.Size,
        _ => found.Size,
    };

    private async Task PrintAsync(IReadOnlyList<FoundObject> objects)
    {
        foreach (FoundObject[] some in objects.Chunk(256))
        {
            await output.WriteLineAsync(string.Join('\n', some.Select(ToLine)));
        }

        await output.FlushAsync();
        _printed += objects.Count;
    }

    private string ToLine(FoundObject found) => printsJson
        ? Formats.ToJson(new { found.Key, found.Size, Modified = Formats.Time(found.Modified) })
        : $"{Formats.Time(found.Modified)}  {Formats.Bytes(found.Size),10}  {(PlainText)found.Key}";

    private async Task<int> FinishAsync()
    {
        string[] gaps = [.. FindGaps()];
        var totals = new { Complete = gaps.Length == 0, _sum.Matched, _sum.Bytes, _sum.Examined, Printed = _printed };
        string text = $"{(totals.Complete ? "" : "at least ")}{Formats.Count(_sum.Matched, "object")}, "
            + $"{Formats.Bytes(_sum.Bytes)}; {_sum.Examined} examined"
            + (request.Limit > 0 && _printed < _sum.Matched ? $"; only {_printed} printed, see --limit" : "");
        await (printsJson || request.Limit == 0 ? output : io.Error)
            .WriteLineAsync(printsJson ? Formats.ToJson(totals) : text);
        foreach (string gap in gaps)
        {
            await io.Error.WriteLineAsync($"ambryctl: incomplete: {gap}");
        }

        return totals.Complete ? 0 : ControlLine.Failed;
    }

    private IEnumerable<string> FindGaps()
    {
        if (_sum.Withheld > 0)
        {
            yield return $"type and metadata of {Formats.Count(_sum.Withheld, "object")} need a customer's key (SSE-C)";
        }

        if (_sum.Pending > 0)
        {
            yield return $"type, tags and metadata of {Formats.Count(_sum.Pending, "object")} are not imported yet";
        }

        if (_sum.Importing)
        {
            yield return "an import into this bucket has not finished, so objects may be missing";
        }
    }
}
