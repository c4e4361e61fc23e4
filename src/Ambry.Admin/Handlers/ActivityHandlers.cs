using Ambry.Access;
using Ambry.Access.Records;
using Ambry.Admin.Api;
using Ambry.Node.AccessLogs;

namespace Ambry.Admin.Handlers;

internal static class ActivityHandlers
{
    public static readonly AdminHandler Trace = AdminHandler.Immediate(ActivityApi.Trace, (call, request) =>
    {
        TraceBatch batch = Poll(call, request.Cursor, request with { Cursor = null }, grouping: null);
        return new TracePage(batch.Cursor, batch.Records, batch.Skipped);
    });

    public static readonly AdminHandler Top = AdminHandler.Immediate(ActivityApi.Top, (call, request) =>
    {
        string grouping = request.By ?? AccessTotal.Groupings[0];
        if (!AccessTotal.Groupings.Contains(grouping))
        {
            return AdminError.Invalid($"by must be one of {string.Join(", ", AccessTotal.Groupings)}");
        }

        TraceBatch batch = Poll(call, request.Cursor, request with { Cursor = null }, grouping);
        return new TopPage(
            batch.Cursor,
            (long)batch.Elapsed.TotalMilliseconds,
            [.. batch.Totals.OrderByDescending(total => total.Requests)]);
    });

    public static readonly AdminHandler Search = AdminHandler.Of(ActivityApi.Search, async (call, request) =>
    {
        if (request.Limit is < 1 or > ActivityApi.LimitMax)
        {
            return AdminError.Invalid($"limit must be from 1 to {ActivityApi.LimitMax}");
        }

        try
        {
            AccessLog log = LogOf(call);
            AccessFilter filter = Resolve(call, request);
            LogPage page = await log.SearchAsync(
                new LogQuery(filter, request.Limit ?? 100, request.Cursor, request.Since, request.Until), call.Token);
            return new LogSearchPage(page.Records, page.Cursor, $"{log.Mode}".ToLowerInvariant(), log.DroppedCount);
        }
        catch (FormatException fault)
        {
            return AdminError.Invalid(fault.Message);
        }
    });

    private static AccessFilter Resolve(AdminContext call, AccessFilter filter) =>
        PeopleHandlers.FindForRecords(call, filter.Principal) is { } person
            ? filter with { Principal = person.Arn }
            : filter;

    private static AccessLog LogOf(AdminContext call) =>
        call.Process.Node.AccessLog ?? throw new AdminException(AdminError.Unavailable("starting"));

    private static TraceBatch Poll(AdminContext call, string? cursor, AccessFilter filter, string? grouping) =>
        LogOf(call).Traces.Poll(CallerId.Of(call.Caller), cursor, Resolve(call, filter), grouping)
        ?? throw new AdminException(AdminError.Unavailable("too many traces are running already"));
}
