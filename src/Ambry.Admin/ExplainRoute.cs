using System.Text.Json;
using Ambry.Access;
using Ambry.Gateway.Authorization;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>
/// GET /access/explain decides an imagined request. Its parameters are user, action, resource, and any number of
/// context=KEY=VALUE.
/// </summary>
internal static class ExplainRoute
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    /// <param name="explainer">Returns null while this process serves no S3 requests.</param>
    public static AdminRoute Create(Func<AccessExplainer?> explainer) =>
        new("GET", "/access/explain", call => ExplainAsync(call, explainer()));

    private static async Task ExplainAsync(AdminCall call, AccessExplainer? explainer)
    {
        if (explainer is null)
        {
            await call.NotFoundAsync("this process is starting, or is not an S3 gateway");
            return;
        }

        if (ReadQuestion(call.Context.Request.Query) is not { } question)
        {
            await call.BadRequestAsync("give user, action and resource once each, and every context as KEY=VALUE");
            return;
        }

        try
        {
            var (explanation, fault) = await explainer.ExplainAsync(question, call.Token);
            await (fault is null
                ? call.TextAsync("application/json", JsonSerializer.Serialize(explanation, Json) + "\n")
                : call.BadRequestAsync(fault));
        }
        catch (IOException fault)
        {
            await call.LineAsync(StatusCodes.Status503ServiceUnavailable, fault.Message);
        }
    }

    private static AccessQuestion? ReadQuestion(IQueryCollection query)
    {
        var pairs = query["context"].Select(text => $"{text}".Split('=', 2)).ToList();
        if (query["user"] is not [{ } user] || query["action"] is not [{ } action]
            || query["resource"] is not [{ } resource] || pairs.Exists(pair => pair is not [not "", _]))
        {
            return null;
        }

        var context = pairs.GroupBy(pair => pair[0], pair => pair[1], StringComparer.OrdinalIgnoreCase)
            .Aggregate(ConditionValues.Empty, (all, values) => all.With(values.Key, [.. values]));
        return new AccessQuestion(user, action, resource, context);
    }
}
