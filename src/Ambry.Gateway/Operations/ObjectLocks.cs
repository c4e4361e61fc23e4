using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Locks;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>The lock headers of writes and reads, and the steps that the lock operations share.</summary>
internal static class ObjectLocks
{
    /// <summary>Adds the lock that a write asks for. The store adds the bucket's default retention.</summary>
    /// <param name="time">Null for a replica, whose retention may have ended.</param>
    public static IReadOnlyList<VersionField> WithLock(
        this IReadOnlyList<VersionField> fields, OperationCall call, TimeProvider? time)
    {
        CheckQuery(call);
        var (mode, until) = (call.Header(LockValues.ModeHeader), call.Header(LockValues.UntilHeader));
        var hold = call.Header(LockValues.LegalHoldHeader);
        if ((mode ?? until ?? hold) is null)
        {
            return fields;
        }

        RequireEnabled(call);
        bool? isOn = hold is null ? null
            : LockValues.ParseHold(hold) ?? throw Invalid(LockValues.LegalHoldHeader, "A legal hold is ON or OFF.");
        return new ObjectLock((mode ?? until) is null ? null : ReadRetention(mode, until, time), isOn).AddTo(fields);
    }

    /// <summary>Sets the lock headers that the caller may read.</summary>
    public static void Answer(OperationCall call, ObjectVersion version)
    {
        var found = ObjectLock.Of(version);
        if (found.Retention is { } retention && MayRead(call, version, "s3:GetObjectRetention"))
        {
            call.Answer(LockValues.ModeHeader, LockValues.FormatMode(retention.IsCompliance));
            call.Answer(LockValues.UntilHeader, LockValues.FormatDate(retention.Until));
        }

        if (found.LegalHold is { } isOn && MayRead(call, version, "s3:GetObjectLegalHold"))
        {
            call.Answer(LockValues.LegalHoldHeader, LockValues.FormatHold(isOn));
        }
    }

    /// <summary>Finds the version of a lock operation.</summary>
    public static async Task<StoredObject> FindAsync(IObjectStore store, OperationCall call)
    {
        var found = await store.FindTargetAsync(call);
        if (found.Error != ObjectError.NoSuchBucket)
        {
            RequireEnabled(call);
        }

        return found.RequireNoMarker(call);
    }

    public static async Task ChangeAsync(IObjectStore store, S3Call call, ObjectLock change, bool bypasses)
    {
        var found = await FindAsync(store, call);
        VersionHeaders.Apply(call, (await store.SetLockAsync(found, change, bypasses, call.Aborted)).Require(call));
        call.Audit?.NoteLockChanged(call, found, change);
        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }

    public static DateTimeOffset RequireFuture(DateTimeOffset until, string argument, TimeProvider time) =>
        until > time.GetUtcNow() ? until : throw Invalid(argument, "The retain until date must be in the future!");

    private static Retention ReadRetention(string? mode, string? until, TimeProvider? time)
    {
        if (mode is null || until is null)
        {
            throw Invalid(
                mode is null ? LockValues.ModeHeader : LockValues.UntilHeader,
                $"{LockValues.UntilHeader} and {LockValues.ModeHeader} must both be supplied");
        }

        var date = LockValues.ParseDate(until)
            ?? throw Invalid(LockValues.UntilHeader, "The retain until date must be ISO 8601 with a time zone.");
        return new Retention(
            LockValues.ParseMode(mode) ?? throw Invalid(LockValues.ModeHeader, "The mode is GOVERNANCE or COMPLIANCE."),
            time is null ? date : RequireFuture(date, LockValues.UntilHeader, time));
    }

    /// <summary>Parameters count as headers only in a presigned URL, and a lock must not be dropped silently.</summary>
    private static void CheckQuery(OperationCall call)
    {
        foreach (var parameter in call.Target.Query.AsSpan())
        {
            if (parameter.Name.StartsWith(LockValues.HeaderPrefix, StringComparison.OrdinalIgnoreCase)
                && call.Request.Headers[parameter.Name] is null)
            {
                throw Invalid(parameter.Name, "This parameter must be sent as a header.");
            }
        }
    }

    private static void RequireEnabled(OperationCall call)
    {
        if (BucketLock.Of(call.Approved) is null)
        {
            throw new S3Exception(S3Errors.InvalidRequest, "Bucket is missing Object Lock Configuration");
        }
    }

    private static bool MayRead(OperationCall call, ObjectVersion version, string action)
    {
        var target = call.TargetFor(call.Target.Key) with { VersionId = call.VersionId, Version = version };
        return call.Permissions.Decide(call, action, target).Grant is not null;
    }

    private static S3Exception Invalid(string argument, string message) =>
        new(S3Errors.InvalidArgument, message) { Extras = [new("ArgumentName", argument)] };
}
