using System.Text;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Microsoft.Extensions.Logging;

namespace Ambry.Gateway.Authorization;

/// <summary>Logs the completed requests that change access or end the protection of a version. Thread safe.</summary>
internal sealed class AccessAudit(ILoggerFactory loggers, GatewayOptions options, TimeProvider time)
{
    /// <summary>The host writes this category at any log level.</summary>
    public const string Category = "Ambry.Audit";

    private readonly ILogger _logger = loggers.CreateLogger(Category);

    public void NoteCompleted(OperationCall call)
    {
        if (!call.Operation.ChangesAccess)
        {
            return;
        }

        var resource = call.ApprovedName is not { } bucket ? $"the account {call.Owner}"
            : call.Target.IsObject ? $"{bucket}/{call.Target.KeyText}"
            : bucket;
        Log.AccessChanged(_logger, call.Ids.RequestId, call.AccessKey, AddressOf(call), call.OperationName, resource);
    }

    /// <summary>Clean-up code always sends the bypass header, so only a retention that still bound counts.</summary>
    public void NoteDeleted(OperationCall call, Outcome<StoredObject> deleted)
    {
        if (deleted is { Error: ObjectError.None, Value: { } removed }
            && ObjectLock.Of(removed.Version).Retention is { IsCompliance: false } retention
            && retention.Until > time.GetUtcNow())
        {
            NoteBypass(call, removed);
        }
    }

    /// <param name="before">The version as it was before the change.</param>
    public void NoteLockChanged(OperationCall call, StoredObject before, ObjectLock change)
    {
        var old = ObjectLock.Of(before.Version);
        if (old.LegalHold == true && change.LegalHold == false)
        {
            Log.HoldLifted(_logger, call.Ids.RequestId, call.AccessKey, AddressOf(call), Show(before));
        }
        else if (old.Change(change, new LockCheck(time.GetUtcNow())) is null)
        {
            NoteBypass(call, before);
        }
    }

    private static string Show(StoredObject stored) =>
        $"{stored.Path.Bucket.Name}/{Encoding.UTF8.GetString(stored.Path.Key.Span)}, version {stored.VersionId}";

    private void NoteBypass(OperationCall call, StoredObject stored) => Log.RetentionBypassed(
        _logger, call.Ids.RequestId, call.AccessKey, AddressOf(call), call.OperationName, Show(stored));

    private string AddressOf(OperationCall call) =>
        call.FindOrigin(options).Address?.ToString() ?? "an unknown address";
}
