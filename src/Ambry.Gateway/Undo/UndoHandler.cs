using System.Globalization;
using System.Text;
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
/// GET, POST and DELETE ?undo: lists, restores or erases one page of a bucket's deleted objects. Besides its own
/// action, the caller needs the right to list the prefix, and for each key the rights of a copy or of a deletion.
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
        IXmlDocument answer = kind switch
        {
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

        return TrashPage.Continue(new(call.Approved, name, IsKey: key is not null), call.Parameter("marker"))
            ?? throw Invalid("The marker is malformed.");
    }

    private static DateTimeOffset? ReadTime(S3Call call, string name) =>
        call.Target.Query[name] is not { } text ? null
        : DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at) ? at
        : throw Invalid($"The parameter {name} must be a time such as 2027-01-31T12:00:00Z.");

    private static ulong? ReadId(S3Call call, TrashRange range) => call.Target.Query["id"] is not { } text
        ? null
        : (range.IsKey ? TrashPage.ParseId(text) : null) ?? throw Invalid("Give a listed id together with its key.");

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
        var retention = Undo.Policy is { Since: not null } policy ? policy.RetentionOf(call.Approved) : default;
        return new(page, await Undo.ReadStatesAsync(call.Approved, page.Rows, call.Aborted), now, retention);
    }

    private async Task<UndoResultDocument> RestoreAsync(S3Call call, TrashRange range)
    {
        // The marker of a restore has the time of its first request.
        ulong now = (ulong)time.GetUtcNow().ToUnixTimeMilliseconds();
        ulong start = range.AfterKey.IsEmpty ? now : Math.Min(range.AfterId, now);
        var startedAt = DateTimeOffset.FromUnixTimeMilliseconds((long)start);
        var plan = new RestorePlan(range with { AfterId = 0 }, call.Approved, startedAt)
        {
            Id = ReadId(call, range),
            Since = ReadTime(call, "since"),
            At = ReadTime(call, "at"),
        };
        if (plan.FindFault() is { } fault)
        {
            throw Invalid($"The restore is refused: {fault}.");
        }

        var items = itemsOf(call);
        var step = await Undo.RestoreAsync(
            plan,
            new RestoreCursor(IsAtRows: true, range.AfterKey.ToArray()),
            (source, key) => RestoreRules.FindRefusalAsync(RequireRestoreAsync(call, items, source, $"{key}")),
            call.Aborted);
        if (step.MissedHorizon is { } horizon)
        {
            throw Invalid($"Undo reaches back only to {horizon:u}.");
        }

        if (plan.Id is not null && step.Keys.Count == 0)
        {
            throw new S3Exception(S3Errors.NoSuchVersion, "Undo keeps no such object.");
        }

        return new(
            "RestoreDeletedObjectsResult",
            step.Keys.Count(key => key.Outcome == RestoreOutcome.Restored),
            step.Keys,
            step.Next is { } next ? TrashPage.ToMarker(next.After, start) : null)
        {
            Horizon = plan.Since is null || step.Next is not null ? null : await Undo.FindGapAsync(plan, call.Aborted),
        };
    }

    /// <summary>Like a rename, a restore is authorized with the attributes of a stored version.</summary>
    private async Task RequireRestoreAsync(S3Call call, ItemCalls items, StoredObject source, string key)
    {
        var item = await items.AuthorizeAsync(new(S3OperationKind.RenameObject, call.BucketName, key)
        {
            Headers = [new(RenameSource.HeaderName, $"/{call.BucketName}/{Uri.EscapeDataString(key)}")],
        });
        ObjectPermissions.RequireRestore(item, source);
        await (call.Rates?.WaitAsync(call.Aborted) ?? default);
        await rules.RequireContentAsync(item, source);
    }

    private async Task<UndoResultDocument> EraseAsync(S3Call call, TrashRange range)
    {
        ulong? id = ReadId(call, range);
        if (call.Target.Query.Has("at") || call.Target.Query.Has("since"))
        {
            throw Invalid("An erasure takes no time.");
        }

        var page = await Undo.ListAsync(range, since: null, ObjectUndo.PageRowsMax, call.Aborted);
        (List<TrashRow> allowed, List<RestoredKey> denied) = ([], []);
        foreach (var row in page.Rows.Where(row => id is null || row.Id == id))
        {
            // Each key has a budget of its own, as in a request of its own.
            call.Keys = null;
            string action = row.Version.IsNull ? "s3:DeleteObject" : "s3:DeleteObjectVersion";
            var target = call.TargetFor(row.Key.Bytes) with { Version = row.Version };
            if (call.Permissions.Decide(call, action, target).Grant is null)
            {
                denied.Add(new(row.Key, RestoreOutcome.Failed, Problem: $"It needs {action}."));
                continue;
            }

            allowed.Add(row);
        }

        await Undo.EraseAsync(range, allowed, call.Aborted);
        return new("EraseDeletedObjectsResult", allowed.Count, denied, page.NextMarker);
    }
}
