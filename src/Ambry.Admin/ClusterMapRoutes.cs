using System.Globalization;
using Ambry.Node.Cluster;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>
/// GET /cluster/map returns the current map, with its version as the ETag. PUT /cluster/map installs a newer map;
/// If-Match names its base version, so that two operators do not overwrite each other's edits.
/// </summary>
internal static class ClusterMapRoutes
{
    private const string Path = "/cluster/map";

    /// <summary>Opening the stores of a large change is slow.</summary>
    private static readonly TimeSpan PutLimit = TimeSpan.FromMinutes(5);

    /// <param name="shared">Returns null without a replicated metadata store; each node then gets the edit.</param>
    public static IEnumerable<AdminRoute> Create(Func<ClusterMapStore?> mapStore, Func<SharedClusterMap?> shared)
    {
        yield return new AdminRoute("GET", Path, With(GetAsync));
        yield return new AdminRoute("PUT", Path, With((call, maps) => PutAsync(call, maps, shared())))
        {
            BodyBytesMax = ClusterMapStore.JsonBytesMax,
            Limit = PutLimit,
        };

        Func<AdminCall, Task> With(Func<AdminCall, ClusterMapStore, Task> answer) => call => mapStore() is { } maps
            ? answer(call, maps)
            : call.LineAsync(StatusCodes.Status503ServiceUnavailable, "starting");
    }

    private static Task GetAsync(AdminCall call, ClusterMapStore mapStore)
    {
        call.Context.Response.Headers.ETag = Quote(mapStore.Live.Current.Layout.Version);
        return call.BytesAsync(StatusCodes.Status200OK, "application/json", mapStore.Json);
    }

    private static async Task PutAsync(AdminCall call, ClusterMapStore mapStore, SharedClusterMap? shared)
    {
        string match = call.Context.Request.Headers.IfMatch.ToString().Trim('"');
        if (match.Length == 0)
        {
            await call.LineAsync(
                StatusCodes.Status428PreconditionRequired, "If-Match has to name the version that the edit began with");
        }
        else if (!long.TryParse(match, NumberStyles.None, CultureInfo.InvariantCulture, out long editedFrom))
        {
            await call.BadRequestAsync("If-Match is not a version");
        }
        else if (await call.TryReadBodyAsync() is { } json)
        {
            await AnswerAsync(call, shared is null
                ? await mapStore.OfferAsync(json, "An operator", editedFrom, call.Token)
                : await shared.OfferAsync(json, editedFrom, call.Token));
        }
        else
        {
            await call.LineAsync(StatusCodes.Status413PayloadTooLarge, "the map is too long");
        }
    }

    private static Task AnswerAsync(AdminCall call, MapAnswer answer)
    {
        int status = answer.Result switch
        {
            MapResult.Taken or MapResult.Known => StatusCodes.Status200OK,
            MapResult.Outdated or MapResult.Split => StatusCodes.Status409Conflict,
            MapResult.Invalid => StatusCodes.Status400BadRequest,
            MapResult.Unavailable => StatusCodes.Status503ServiceUnavailable,
            _ => StatusCodes.Status500InternalServerError,
        };
        call.Context.Response.Headers.ETag = Quote(answer.Version);
        return call.JsonAsync(status, json =>
        {
            json.WriteString("verdict", answer.Result.ToString());
            json.WriteNumber("version", answer.Version);
            json.WriteNumber("offered", answer.Offered);
            json.WriteStartArray("faults");
            foreach (string fault in answer.Faults)
            {
                json.WriteStringValue(fault);
            }

            json.WriteEndArray();
        });
    }

    private static string Quote(long version) => $"\"{version.ToString(CultureInfo.InvariantCulture)}\"";
}
