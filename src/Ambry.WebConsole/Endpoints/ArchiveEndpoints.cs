using System.Collections.Concurrent;
using System.Text.Json;
using Ambry.Access;
using Ambry.WebConsole.Sessions;
using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole.Endpoints;

/// <summary>
/// Downloads of several objects. A page posts the keys and gets an id, which the browser's own download then fetches
/// once, from any gateway. Both requests take a place, which a single process also keeps between them. Thread safe.
/// </summary>
internal sealed class ArchiveEndpoints(TimeProvider time)
{
    public const int ObjectsMax = 10_000;
    public const int ListBytesMax = 2 * 1024 * 1024;
    public const int ArchivesMax = 8;
    public const int ArchivesOfAccountMax = 6;
    public const int ArchivesOfCallerMax = 3;

    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(1);

    private readonly SharedRecords<Waiting> _waiting = new("console/archive/", ArchivesMax + ArchivesOfCallerMax, time);
    private readonly ConcurrentDictionary<string, (FairShares.Share Place, DateTimeOffset Until)> _kept = [];
    private readonly FairShares _shares = new(ArchivesMax)
    {
        CallerMax = ArchivesOfCallerMax,
        AccountMax = ArchivesOfAccountMax,
        RootMax = ArchivesOfCallerMax,
    };

    public async Task PrepareAsync(ConsoleCall call)
    {
        foreach ((string expired, _) in _kept.Where(pair => pair.Value.Until <= call.Now))
        {
            TakeKept(expired)?.Dispose();
        }

        FairShares.Share? place = TakePlace(call);
        string id;
        try
        {
            id = await _waiting.AddAsync(
                call.Backend.HasPeers ? call.Backend.Settings : null,
                new Waiting(call.Session.Token, await ReadPlanAsync(call)),
                call.Session.Credential,
                time.GetUtcNow() + WaitLimit,
                ArchivesOfCallerMax) ?? throw TooMany();
            if (!call.Backend.HasPeers)
            {
                _kept[call.Session.Token + id] = (place, time.GetUtcNow() + WaitLimit);
                place = null;
            }
        }
        finally
        {
            place?.Dispose();
        }

        await call.AnswerAsync(new { Id = id });
    }

    public async Task SendAsync(ConsoleCall call)
    {
        string id = $"{call.Http.Request.Query["id"]}";
        using FairShares.Share place = TakeKept(call.Session.Token + id) ?? TakePlace(call);
        if (await _waiting.FindAsync(call.Backend.Settings, id, takesCopy: false, call.Aborted) is not { } archive
            || archive.Token != call.Session.Token)
        {
            throw new ConsoleException(StatusCodes.Status404NotFound, "This download has expired. Start it again.");
        }

        await _waiting.TryRemoveAsync(call.Backend.Settings, id);
        await new ArchiveWriter(call, archive.Plan, time).WriteAsync();
    }

    private static async Task<ArchivePlan> ReadPlanAsync(ConsoleCall call) =>
        !(call.Http.Request.ContentLength > ListBytesMax)
        && await call.ReadAsync<ArchivePlan>(ListBytesMax) is { Objects.Count: <= ObjectsMax } plan
            ? plan.Objects.Any(item => item is null) ? throw new JsonException() : plan
            : throw new ConsoleException(
                StatusCodes.Status400BadRequest,
                $"An archive holds at most {ObjectsMax:N0} objects with {ListBytesMax >> 20} MiB of keys.");

    private static ConsoleException TooMany() =>
        new(StatusCodes.Status429TooManyRequests, "Too many archives are being downloaded. Try again later.");

    private FairShares.Share? TakeKept(string name) => _kept.TryRemove(name, out var kept) ? kept.Place : null;

    private FairShares.Share TakePlace(ConsoleCall call) =>
        _shares.TryTake(CallerId.Of(call.Caller)) ?? throw TooMany();

    private sealed record Waiting(string Token, ArchivePlan Plan);
}
