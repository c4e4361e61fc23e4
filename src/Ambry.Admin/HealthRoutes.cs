using Ambry.Access;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>
/// Health checks, which return 200 or 503: GET /health/live (the process responds), /health/ready (it accepts reads and
/// writes) and /health/read (it accepts reads). Operators get a one-line reason. Other callers get one word, because
/// reasons name disks and nodes.
/// </summary>
internal static class HealthRoutes
{
    /// <param name="degraded">Returns why a started process should get no requests, or null.</param>
    /// <param name="refusesWrites">Returns why it should get only reads, or null.</param>
    public static IEnumerable<AdminRoute> Create(
        ReadinessState readiness, Func<string?> degraded, Func<string?> refusesWrites)
    {
        yield return new AdminRoute("GET", "/health/live", call => call.LineAsync(StatusCodes.Status200OK, "live"));
        yield return new AdminRoute(
            "GET", "/health/ready", call => AnswerAsync(call, readiness.Reason, degraded() ?? refusesWrites()));
        yield return new AdminRoute("GET", "/health/read", call => AnswerAsync(call, readiness.Reason, degraded()));
    }

    /// <param name="phase">The lifecycle phase, one word that reveals nothing else.</param>
    private static Task AnswerAsync(AdminCall call, string? phase, string? reason)
    {
        if ((phase ?? reason) is not { } cause)
        {
            return call.LineAsync(StatusCodes.Status200OK, "ready");
        }

        var why = new OperatorAction("ambry:GetHealthReason", OperatorRight.Read);
        bool mayKnow = phase is not null
            || AccessRules.DecideOperation(call.Caller, why).Grant is not null;
        return call.LineAsync(StatusCodes.Status503ServiceUnavailable, mayKnow ? cause : "unready");
    }
}
