using System.Buffers;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Operations;

/// <summary>
/// GET on an object. The first block is read before 200 is sent; a later failure can only abort the connection.
/// </summary>
internal sealed class GetObjectHandler(
    IObjectStore store, TimeProvider time, ObjectEncryption encryption, VeeamObjects veeam)
    : IOperationHandler
{
    private const int PacedSliceBytes = 32 * 1024;

    public S3OperationKind Kind => S3OperationKind.GetObject;

    public async Task HandleAsync(S3Call call)
    {
        ObjectHeaders.CheckOverrides(call);
        var found = await store.FindTargetAsync(call);
        if (found.Error == ObjectError.NoSuchKey && await veeam.TryAnswerAsync(call))
        {
            return;
        }

        var source = found.Require(call);
        source = source.WithDataKey(await encryption.UnlockAsync(call, source));
        if (call.Website?.TryRedirect(call, source) == true)
        {
            return;
        }

        var selection = ObjectSelection.Of(call, source, time);
        if (selection.Length == 0)
        {
            ObjectHeaders.Apply(call, source, selection);
            return;
        }

        await call.Shares!.AdmitDownloadAsync(call, selection.Length);
        var opened = await store.OpenReadAsync(source, selection.Offset, selection.Length, call.Aborted);
        if (call.Rates?.LimitsBytes(isUpload: false) == true)
        {
            await using var content = new ObjectReaderStream(opened.Require(call), selection.Length, hashes: null);
            await content.OfferFirstBlockAsync(call.Aborted);
            ObjectHeaders.Apply(call, source, selection);
            await SendPacedAsync(call, call.Rates.Pace(content, isUpload: false));
            return;
        }

        await using var reader = opened.Require(call);
        var block = await reader.ReadAsync(call.Aborted);
        ObjectHeaders.Apply(call, source, selection);
        var sender = new ContentSender(call.Http, TimeProvider.System);
        try
        {
            await sender.SendAsync(reader, block, selection.Length, call.Aborted);
        }
        finally
        {
            call.BytesSent = sender.SentBytes;
        }
    }

    /// <summary>Waits with a copied slice, so that the reader's memory can be reclaimed meanwhile.</summary>
    private static async Task SendPacedAsync(S3Call call, Stream content)
    {
        using var buffer = MemoryPool<byte>.Shared.Rent(PacedSliceBytes);
        while (await content.ReadAsync(buffer.Memory, call.Aborted) is > 0 and var count)
        {
            await call.Http.Response.Body.WriteAsync(buffer.Memory[..count], call.Aborted);
            call.BytesSent += count;
        }
    }
}
