using Ambry.Admin.Api;
using Ambry.Admin.Status;
using Ambry.Configuration;

namespace Ambry.Admin.Handlers;

internal static class StatusHandlers
{
    public static readonly AdminHandler Get = AdminHandler.Of(
        StatusApi.Get, async (call, _) => await call.Process.Monitor.Page.SummarizeAsync(call.Token));

    public static readonly AdminHandler GetNode = AdminHandler.Of(
        StatusApi.GetNode,
        async (call, request) => await call.Process.Monitor.Page.DescribeAsync(request.Name, call.Token));

    public static readonly AdminHandler GetHistory = AdminHandler.Of(StatusApi.GetHistory, async (call, request) =>
    {
        if (!Quantity.TryParseDuration(request.Last ?? "15m", out TimeSpan last)
            || last <= TimeSpan.Zero || last > HistoryRings.SpanMax)
        {
            return AdminError.Invalid("last has to be a duration of 7d or less, such as 15m or 24h");
        }

        HistoryRings rings = await call.Process.Monitor.History.OpenAsync(call.Token);
        return rings.ToReport(call.Process.Time.GetUtcNow(), last);
    });
}
