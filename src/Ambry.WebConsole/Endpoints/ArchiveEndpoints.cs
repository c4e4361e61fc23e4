using System.Text.Json;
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
            Replace(id, plan is null ? null : new Place(call.Session, plan, time.GetTimestamp()));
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
                }
            }

            var ofAccount = _places.Values.Select(place => place.Session.Credential.Principal)
                .Where(who => who.Account == call.Caller.Account).ToList();
            _places[id] = _places.Count < ArchivesMax && ofAccount.Count < ArchivesOfAccountMax
                && ofAccount.Count(who => who.Arn == call.Caller.Arn) < ArchivesOfCallerMax
                ? new Place(call.Session, null, 0)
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

    private void Replace(string id, Place? place)
    {
        lock (_gate)
        {
            _places.Remove(id);
            if (place is not null)
            {
                _places.Add(id, place);
            }
        }
    }

    /// <param name="Plan">Null while a request uses the place.</param>
    private sealed record Place(ConsoleSession Session, ArchivePlan? Plan, long Since);
}
