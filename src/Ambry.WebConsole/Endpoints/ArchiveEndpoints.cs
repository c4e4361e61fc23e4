using System.Text.Json;
using Ambry.Access;
using Ambry.WebConsole.Sessions;
using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole.Endpoints;

/// <summary>
/// Downloads of several objects. A page posts the keys and gets an id, which the browser's own download then fetches
/// once. An archive holds a place from the post to its last byte. Thread safe under <c>_gate</c>.
/// </summary>
internal sealed class ArchiveEndpoints(TimeProvider time)
{
    public const int ObjectsMax = 10_000;
    public const int ListBytesMax = 2 * 1024 * 1024;
    public const int ArchivesMax = 8;
    public const int ArchivesOfAccountMax = 6;
    public const int ArchivesOfCallerMax = 3;

    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Place> _places = [];
    private readonly FairShares _shares = new(ArchivesMax)
    {
        CallerMax = ArchivesOfCallerMax,
        AccountMax = ArchivesOfAccountMax,
        RootMax = ArchivesOfCallerMax,
    };

    public async Task PrepareAsync(ConsoleCall call)
    {
        string id = Secrets.Create();
        Reserve(id, call);
        ArchivePlan? plan = null;
        try
        {
            plan = await ReadPlanAsync(call);
        }
        finally
        {
            Replace(id, plan);
        }

        await call.AnswerAsync(new { Id = id });
    }

    public async Task SendAsync(ConsoleCall call)
    {
        string id = $"{call.Http.Request.Query["id"]}";
        ArchivePlan plan = Take(id, call);
        try
        {
            await new ArchiveWriter(call, plan, time).WriteAsync();
        }
        finally
        {
            Replace(id, null);
        }
    }

    private static async Task<ArchivePlan> ReadPlanAsync(ConsoleCall call) =>
        !(call.Http.Request.ContentLength > ListBytesMax)
        && await call.ReadAsync<ArchivePlan>(ListBytesMax) is { Objects.Count: <= ObjectsMax } plan
            ? plan.Objects.Any(item => item is null) ? throw new JsonException() : plan
            : throw new ConsoleException(
                StatusCodes.Status400BadRequest,
                $"An archive holds at most {ObjectsMax:N0} objects with {ListBytesMax >> 20} MiB of keys.");

    private void Reserve(string id, ConsoleCall call)
    {
        lock (_gate)
        {
            foreach ((string old, Place place) in _places)
            {
                if (place.Plan is not null && time.GetElapsedTime(place.Since) > WaitLimit)
                {
                    _places.Remove(old);
                    place.Share.Dispose();
                }
            }

            _places[id] = _shares.TryTake(CallerId.Of(call.Caller)) is { } share
                ? new Place(call.Session, share, null, 0)
                : throw new ConsoleException(
                    StatusCodes.Status429TooManyRequests, "Too many archives are being downloaded. Try again later.");
        }
    }

    private ArchivePlan Take(string id, ConsoleCall call)
    {
        lock (_gate)
        {
            if (_places.GetValueOrDefault(id) is not { Plan: { } plan } place
                || place.Session.Token != call.Session.Token)
            {
                throw new ConsoleException(StatusCodes.Status404NotFound, "This download has expired. Start it again.");
            }

            _places[id] = place with { Plan = null };
            return plan;
        }
    }

    /// <param name="plan">Null frees the place.</param>
    private void Replace(string id, ArchivePlan? plan)
    {
        lock (_gate)
        {
            if (plan is not null)
            {
                _places[id] = _places[id] with { Plan = plan, Since = time.GetTimestamp() };
            }
            else if (_places.Remove(id, out Place? place))
            {
                place.Share.Dispose();
            }
        }
    }

    /// <param name="Plan">Null while a request uses the place.</param>
    private sealed record Place(ConsoleSession Session, FairShares.Share Share, ArchivePlan? Plan, long Since);
}
