using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Ambry.Access;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Minio;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Objects;
using Ambry.Objects.Undo;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Undo;

/// <summary>
/// GET, POST and DELETE ?undo: lists, restores or erases one page of a bucket's deleted objects. The caller needs
/// the right to list the prefix, and for each key the request's action and the rights of a copy or of a deletion. No
/// answer spells a key for which the caller has neither that action nor undo:List.
/// </summary>
/// <param name="itemsOf">Returns the calls for the single objects of a request.</param>
internal sealed class UndoHandler(
    S3OperationKind kind, ObjectUndo? store, RestoreRules rules, Func<S3Call, ItemCalls> itemsOf, TimeProvider time)
    : IOperationHandler
{
    /// <summary>A row and its call, with a key of the greatest length.</summary>
    private const int RowBytes = 3 * 1024;

    public static IReadOnlyList<S3OperationKind> Kinds { get; } =
    [
        S3OperationKind.ListDeletedObjects, S3OperationKind.RestoreDeletedObjects, S3OperationKind.EraseDeletedObjects,
    ];

    public S3OperationKind Kind => kind;

    private ObjectUndo Undo => store ?? throw new S3Exception(S3Errors.NotImplemented);

    public async Task HandleAsync(S3Call call)
    {
        // Version 2 signs neither the key nor the prefix, so the bearer of a URL could widen it.
        if (call.Authentication is { Credential: not null, SignedAt: null })
        {
            throw new S3Exception(S3Errors.AccessDenied, "This operation needs Signature Version 4.");
        }

        var range = ReadRange(call);
        if (call.Permissions.HideAbsence(call, call.TargetFor(range.Prefix)) is { } denial)
        {
            throw denial;
        }

        await call.Shares!.AdmitWorkAsync(call, ObjectUndo.PageRowsMax * RowBytes);
        range = await Undo.Markers.ContinueAsync(range, call.Parameter("marker"), call.Aborted)
            ?? throw Invalid("The marker is malformed or has expired.");
        IXmlDocument answer = kind switch
        {
            S3OperationKind.ListDeletedObjects when IsOfEvents(call) => await ListEventsAsync(call, range),
            S3OperationKind.ListDeletedObjects => await ListAsync(call, range),
            S3OperationKind.RestoreDeletedObjects => await RestoreAsync(call, range),
            _ => await EraseAsync(call, range),
        };
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, answer);
    }

    private static TrashRange ReadRange(S3Call call)
    {
        var (key, prefix) = (call.Target.Query["key"], call.Parameter("prefix"));
        byte[] name = Encoding.UTF8.GetBytes(key ?? prefix ?? "");
        if (name.Length > ObjectKey.MaxBytes || key is "" || (key is not null && prefix is not null))
        {
            throw Invalid("Give either a key or a prefix, of up to 1,024 bytes.");
        }

        return new(call.Approved, name, IsKey: key is not null);
    }

    /// <summary>Without a value, so that an earlier release refuses a restore that it would widen.</summary>
    private static bool IsOfEvents(S3Call call) => call.Target.Query.Has("event");

    private static DateTimeOffset? ReadTime(S3Call call, string name) =>
        call.Target.Query[name] is not { } text ? null
        : DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at) ? at
        : throw Invalid($"The parameter {name} must be a time such as 2027-01-31T12:00:00Z.");

    private static ulong? ReadId(S3Call call, TrashRange range) => call.Target.Query["id"] is not { } text
        ? null
        : (range.IsKey ? TrashPage.ParseId(text) : null) ?? throw Invalid("Give a listed id together with its key.");

    private static RestorePlan ReadPlan(S3Call call, TrashRange range, DateTimeOffset startedAt)
    {
        var plan = new RestorePlan(range with { AfterId = 0 }, call.Approved, startedAt)
        {
            Id = ReadId(call, range),
            Since = ReadTime(call, "since"),
            Until = ReadTime(call, "until"),
            By = call.Target.Query["by"],
            At = ReadTime(call, "at"),
            RestoresAcls = bool.TryParse(call.Target.Query["acls"] ?? "false", out bool acls)
                ? acls
                : throw Invalid("The parameter acls must be true or false."),
        };
        return plan.FindFault() is { } fault ? throw Invalid($"The restore is refused: {fault}.") : plan;
    }

    private static S3Exception Invalid(string message) => new(S3Errors.InvalidArgument, message);

    private async Task<DeletedObjectsDocument> ListAsync(S3Call call, TrashRange range)
    {
        if (!int.TryParse(call.Parameter("max-keys") ?? "1000", CultureInfo.InvariantCulture, out int max) || max < 0)
        {
            throw Invalid("The parameter max-keys must be a number.");
        }

        var now = time.GetUtcNow();
        var page = await Undo.ListAsync(
            range, ReadTime(call, "since"), Math.Min(max, ObjectUndo.PageRowsMax), call.Aborted);
        var (rights, until, by) = (new KeyRights(call), ReadTime(call, "until"), call.Target.Query["by"]);
        var chosen = page.Rows.Where(row => !(row.Removal.At > until) && (by ?? row.Removal.By) == row.Removal.By);
        page = page with { Rows = [.. chosen.Where(rights.MayList)] };
        var states = await Undo.ReadStatesAsync(call.Approved, page.Rows, call.Aborted);
        return new(page, states, now, RetentionOf(call), MarkerAfter(call, page.Last, rights.MayList));
    }

    private async Task<EventsDocument> ListEventsAsync(S3Call call, TrashRange range)
    {
        if (range.IsKey || !range.AfterKey.IsEmpty || call.Target.Query.Has("since") || call.Target.Query.Has("by"))
        {
            throw Invalid("A list of events takes only a prefix and until.");
        }

        var page = await Undo.Events.ListAsync(
            range, ReadTime(call, "until"), new KeyRights(call).MayList, call.Aborted);
        return new(page, time.GetUtcNow(), RetentionOf(call), call.Approved.Versioning != VersioningMode.Off);
    }

    private TimeSpan RetentionOf(S3Call call) =>
        Undo.Policy is { Since: not null } policy ? policy.RetentionOf(call.Approved) : default;

    private string? MarkerAfter(S3Call call, TrashRow? last, Func<TrashRow, bool> mayName) =>
        last is null ? null
        : mayName(last) ? TrashPage.ToMarker(last.Key.Span, last.Id)
        : Undo.Markers.Hide(call.Approved, last, last.Id);

    private async Task<UndoResultDocument> RestoreAsync(S3Call call, TrashRange range)
    {
        // The marker of a restore has the time of its first request.
        ulong now = (ulong)time.GetUtcNow().ToUnixTimeMilliseconds();
        ulong start = range.AfterKey.IsEmpty ? now : Math.Min(range.AfterId, now);
        var plan = ReadPlan(call, range, DateTimeOffset.FromUnixTimeMilliseconds((long)start));
        plan = await rules.CompleteAsync(plan, call.Approved, call.Aborted);
        var (items, rights, named) = (itemsOf(call), new KeyRights(call), new ConcurrentDictionary<ObjectKey, bool>());
        var step = await Undo.RestoreAsync(
            plan, new RestoreCursor(IsAtRows: true, range.AfterKey.ToArray()), CheckAsync, call.Aborted);
        if (step.MissedHorizon is { } horizon)
        {
            throw Invalid($"Undo reaches back only to {horizon:u}.");
        }

        var shown = step.Keys.ToLookup(
            key => named.TryGetValue(key.Key, out bool isNamed) ? isNamed : MayName(key.Key, version: null));
        if (plan.Id is not null && !shown[true].Any())
        {
            throw new S3Exception(S3Errors.NoSuchVersion, "Undo keeps no such object.");
        }

        int count = step.Keys.Count(key => key.Outcome == RestoreOutcome.Restored);
        string? marker = step.Next is not { After: var after } ? null
            : MayName(new(after), version: null) ? TrashPage.ToMarker(after, start)
            : await Undo.Markers.HideAsync(call.Approved, after, start, call.Aborted);
        return new("RestoreDeletedObjectsResult", count, shown[true], marker)
        {
            Denied = IsOfEvents(call) ? 0 : shown[false].Count(key => key.Outcome == RestoreOutcome.Failed),
            Horizon = plan.Since is null || step.Next is not null ? null : await Undo.FindGapAsync(plan, call.Aborted),
        };

        // An event consists of the objects that its caller can list.
        bool MayName(ObjectKey key, ObjectVersion? version) => IsOfEvents(call)
            ? rights.Allows(UndoActions.List, key, version)
            : rights.MayName(UndoActions.Restore, key, version);

        async Task<string?> CheckAsync(StoredObject source, ObjectKey key) =>
            (named[key] = MayName(key, source.Version)) && rights.Allows(UndoActions.Restore, key, source.Version)
                ? await RestoreRules.FindRefusalAsync(RequireRestoreAsync(call, items, source, $"{key}", plan))
                : $"It needs {UndoActions.Restore}.";
    }

    /// <summary>Like a rename, a restore is authorized with the attributes of a stored version.</summary>
    private async Task RequireRestoreAsync(
        S3Call call, ItemCalls items, StoredObject source, string key, RestorePlan plan)
    {
        var item = await items.AuthorizeAsync(new(S3OperationKind.RenameObject, call.BucketName, key)
        {
            Headers = [new(RenameSource.HeaderName, $"/{call.BucketName}/{Uri.EscapeDataString(key)}")],
        });
        ObjectPermissions.RequireRestore(item, source, plan.RestoresAcls);
        await (call.Rates?.WaitAsync(call.Aborted) ?? default);
        await rules.RequireContentAsync(item, source);
    }

    private async Task<UndoResultDocument> EraseAsync(S3Call call, TrashRange range)
    {
        ulong? id = ReadId(call, range);
        if (Array.Exists(["at", "since", "until", "by", "event"], name => call.Target.Query.Has(name)))
        {
            throw Invalid("An erasure takes no time and no caller.");
        }

        range = range with { HasMarkers = id is null };
        var page = await Undo.ListAsync(range, since: null, ObjectUndo.PageRowsMax, call.Aborted);
        var rights = new KeyRights(call);
        var chosen = page.Rows.Where(row => !row.Version.IsDeleteMarker && (id ?? row.Id) == row.Id).ToLookup(MayName);
        (List<TrashRow> allowed, List<RestoredKey> denied) = ([], []);
        foreach (var row in chosen[true])
        {
            if (FindMissing(row) is { } missing)
            {
                denied.Add(new(row.Key, RestoreOutcome.Failed, Problem: $"It needs {missing}."));
                continue;
            }

            allowed.Add(row);
        }

        string? marker = MarkerAfter(call, page.Last, MayName);
        await Undo.EraseAsync(range, allowed, call.Aborted);
        await Undo.EraseMarkersAsync(range, page.Rows, row => FindMissing(row) is null, call.Aborted);
        return new("EraseDeletedObjectsResult", allowed.Count, denied, marker) { Denied = chosen[false].Count() };

        bool MayName(TrashRow row) => rights.MayName(UndoActions.Erase, row.Key, row.Version);

        string? FindMissing(TrashRow row) => Array.Find(
            [UndoActions.Erase, row.Version.IsNull ? "s3:DeleteObject" : "s3:DeleteObjectVersion"],
            action => !rights.Allows(action, row.Key, row.Version));
    }
}
