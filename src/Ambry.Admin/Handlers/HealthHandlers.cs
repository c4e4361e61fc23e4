using System.Text;
using Ambry.Access;
using Ambry.Admin.Api;

namespace Ambry.Admin.Handlers;

internal static class HealthHandlers
{
    /// <summary>Reasons name disks and nodes, so a caller without this right gets one word.</summary>
    private static readonly OperatorAction GetReason = new("ambry:GetHealthReason", OperatorRight.Read);

    public static readonly AdminHandler Live = AdminHandler.Immediate(HealthApi.Live, (_, _) => new TextLine("live"));

    public static readonly AdminHandler Ready = AdminHandler.Immediate(HealthApi.Ready, (call, _) =>
        Answer(call, call.Process.Opened?.Fault ?? call.Process.Opened?.WriteFault));

    public static readonly AdminHandler Read = AdminHandler.Immediate(HealthApi.Read, (call, _) =>
        Answer(call, call.Process.Opened?.Fault));

    public static readonly AdminHandler Metrics = AdminHandler.Immediate(
        HealthApi.Metrics, (call, _) => Download.Of(Encoding.UTF8.GetBytes(call.Process.Metrics.Render())));

    /// <param name="fault">Why a started process should get no such requests.</param>
    private static AdminResult<TextLine> Answer(AdminContext call, string? fault) =>
        call.Process.Readiness.Reason is { } phase ? AdminError.Unavailable(phase)
        : fault is null ? new TextLine("ready")
        : AccessRules.DecideOperation(call.Caller, GetReason).Grant is null ? AdminError.Unavailable("unready")
        : AdminError.Unavailable(fault);
}
