using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>Hands requests to the services and their answers to the connection. Thread safe.</summary>
/// <param name="gate">Limits the memory of responses.</param>
/// <param name="stopping">The listener's token. Writes continue after their peer disconnects.</param>
internal sealed class RequestDispatcher(
    ListenerServices listener, ByteGate gate, NetworkServices services, CancellationToken stopping)
{
    /// <summary>Below this a system call for the file costs more than a copy of the bytes.</summary>
    private const int SendFileFrom = 32 * 1024;

    /// <summary>Responds to the request in every case. Runs on the caller's thread until the service waits.</summary>
    /// <param name="request">The decoded body, of the message type's request class.</param>
    /// <param name="canSendFiles">Whether the connection is plain.</param>
    /// <param name="gone">Cancelled when the peer disconnects.</param>
    public async Task RunAsync(RequestPermit permit, object request, bool canSendFiles, CancellationToken gone)
    {
        try
        {
            await AnswerAsync(permit, request, canSendFiles, gone).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (gone.IsCancellationRequested || stopping.IsCancellationRequested)
        {
            permit.Answer(PeerError.Unreachable);
        }
        catch (Exception exception)
        {
            Log.RequestFailed(services.Logger, exception, permit.Type.NameOf());
            permit.Answer(PeerError.Internal);
        }
    }

    private ValueTask AnswerAsync(RequestPermit permit, object request, bool canSendFiles, CancellationToken gone)
    {
        switch (request)
        {
            case MetadataBody call when listener.MetadataStore is { } metadataStore:
                if (permit.Roles == PeerRoles.All || metadataStore.Allows(permit.Roles, call.Bytes))
                {
                    return AskMetadataAsync(permit, metadataStore, call, gone);
                }

                permit.Refuse();
                return ValueTask.CompletedTask;
            case ReportRequest report when listener.Reporter is { } reporter:
                return ReportAsync(permit, reporter, report, gone);
            case AuditBody audit when listener.Auditor is { } auditor:
                return AuditAsync(permit, auditor, audit, gone);
            case not (MetadataBody or AuditBody) when listener.Blobs is { } blobs:
                return AnswerAsync(permit, blobs, request, canSendFiles, gone);
            default:
                permit.Answer(PeerError.BadRequest);
                return ValueTask.CompletedTask;
        }
    }

    private async ValueTask ReportAsync(
        RequestPermit permit, Func<bool, PeerReport> reporter, ReportRequest request, CancellationToken gone)
    {
        // A report visits every replica, and must not delay the connection's other requests.
        PeerReport report = await Task.Run(() => reporter(request.HasDetails), gone).ConfigureAwait(false);
        await HoldAsync(permit, report.Json.Length, gone).ConfigureAwait(false);
        permit.Answer(MessageType.ReportAnswer, report);
    }

    private async ValueTask AuditAsync(
        RequestPermit permit,
        Func<byte[], CancellationToken, Task<PeerReport>> auditor,
        AuditBody request,
        CancellationToken gone)
    {
        PeerReport report = await Task.Run(() => auditor(request.Json, gone), gone).ConfigureAwait(false);
        await HoldAsync(permit, report.Json.Length, gone).ConfigureAwait(false);
        permit.Answer(MessageType.AuditAnswer, report);
    }

    private async ValueTask AskMetadataAsync(
        RequestPermit permit, IMetadataService metadataStore, MetadataBody call, CancellationToken gone)
    {
        MetadataAnswer answer = await metadataStore.CallMetadataAsync(call.Bytes, gone).ConfigureAwait(false);
        if (answer.Error != PeerError.None)
        {
            permit.Answer(answer.Error);
            return;
        }

        // Releases the request's bytes first. Holding them while waiting for more could deadlock requests that together
        // fill the gate.
        permit.ReleaseRequest();
        await HoldAsync(permit, answer.Body.Length, gone).ConfigureAwait(false);
        permit.Answer(answer.Body);
    }

    private async ValueTask AnswerAsync(
        RequestPermit permit, IPeerService service, object request, bool canSendFiles, CancellationToken gone)
    {
        switch (request)
        {
            case PutBlobRequest put:
                permit.Answer(await service.PutAsync(put, stopping).ConfigureAwait(false));
                break;
            case GetBlobRequest get:
                await GetAsync(permit, service, get, canSendFiles, gone).ConfigureAwait(false);
                break;
            case DeleteBlobRequest delete:
                permit.Answer(await service.DeleteAsync(delete, stopping).ConfigureAwait(false));
                break;
            case UpdateTtlRequest update:
                permit.Answer(await service.UpdateTtlAsync(update, stopping).ConfigureAwait(false));
                break;
            case UndeleteBlobRequest undelete:
                permit.Answer(await service.UndeleteAsync(undelete, stopping).ConfigureAwait(false));
                break;
            case LifeChangeRequest change:
                permit.Answer(await service.ChangeLifeAsync(change, stopping).ConfigureAwait(false));
                break;
            case ChangedPartitionsRequest changed:
                permit.Answer(service.GetChangedPartitions(changed));
                break;
            case ReplicaMetadataRequest metadata:
                permit.Answer(await service.GetReplicaMetadataAsync(metadata, gone).ConfigureAwait(false));
                break;
            case FetchBlobsRequest fetch:
                await HoldAsync(permit, PeerLimits.MaxFetchBytes, gone).ConfigureAwait(false);
                permit.Answer(await service.FetchBlobsAsync(fetch, gone).ConfigureAwait(false));
                break;
            case long knownVersion:
                permit.Answer(await service.GetClusterMapAsync(knownVersion, gone).ConfigureAwait(false));
                break;
            default:
                permit.Answer(PeerError.BadRequest);
                break;
        }
    }

    private async ValueTask GetAsync(
        RequestPermit permit,
        IPeerService service,
        GetBlobRequest request,
        bool canSendFiles,
        CancellationToken gone)
    {
        int bytes = Math.Min(request.Length ?? BlobLimits.MaxContentBytes, BlobLimits.MaxContentBytes);
        if (canSendFiles && bytes >= SendFileFrom)
        {
            PeerContent? content = await service.TryOpenContentAsync(request, gone).ConfigureAwait(false);
            if (content is { Length: >= SendFileFrom })
            {
                permit.Answer(content);
                return;
            }

            bytes = content?.Length ?? bytes;
            content?.Dispose();
        }

        await HoldAsync(permit, bytes, gone).ConfigureAwait(false);
        permit.Answer(await service.GetAsync(request, gone).ConfigureAwait(false));
    }

    private async ValueTask HoldAsync(RequestPermit permit, int bytes, CancellationToken gone)
    {
        await gate.TakeAsync(bytes, gone).ConfigureAwait(false);
        permit.Hold(bytes);
    }
}
