using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>Sends an encoded request to a node and returns the encoded response.</summary>
internal delegate ValueTask<MetadataAnswer> SnapshotCall(
    DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token);

/// <summary>
/// The client of <see cref="SnapshotSource.AnswerAsync"/>. A timeout counts as no response. Thread safe.
/// </summary>
internal sealed class SnapshotTransport(SnapshotCall call, TimeProvider time) : ISnapshotTransport
{
    /// <summary>Half an hour, after which a member's flush counts as stuck.</summary>
    private const int WaitsMax = 72;

    private static readonly TimeSpan CallMax = TimeSpan.FromSeconds(30);

    public async ValueTask<SnapshotOpened> OpenAsync(
        DataNodeId from, int shard, bool mustBeCurrent, CancellationToken token)
    {
        SnapshotQuestion request = new OpenSnapshot(shard, mustBeCurrent);
        for (int i = 0; i < WaitsMax && await AskAsync(from, request, token).ConfigureAwait(false) is { } body; i++)
        {
            var opened = SnapshotPageCodec.DecodeOpened(body.Span);
            if (opened.Error != SnapshotError.Flushing)
            {
                return opened;
            }

            request = new AwaitSnapshot(opened.Session);
        }

        return SnapshotOpened.Refused(SnapshotError.Unavailable);
    }

    public async ValueTask<SnapshotPage> ReadAsync(
        DataNodeId from, Guid session, ReadOnlyMemory<byte> after, int bytesMax, CancellationToken token)
    {
        var request = new ReadSnapshot(session, after, bytesMax);
        return await AskAsync(from, request, token).ConfigureAwait(false) is { } body
            ? SnapshotPageCodec.DecodePage(body.Span)
            : SnapshotPage.Refused(SnapshotError.Unavailable);
    }

    public async ValueTask CloseAsync(DataNodeId from, Guid session, CancellationToken token) =>
        _ = await AskAsync(from, new CloseSnapshot(session), token).ConfigureAwait(false);

    public async ValueTask<SnapshotOpened> HoldAsync(DataNodeId from, int shard, CancellationToken token) =>
        await AskAsync(from, new HoldShard(shard), token).ConfigureAwait(false) is { } body
            ? SnapshotPageCodec.DecodeOpened(body.Span)
            : SnapshotOpened.Refused(SnapshotError.Unavailable);

    public async ValueTask<bool> ResumeAsync(DataNodeId from, Guid session, CancellationToken token) =>
        await AskAsync(from, new ResumeShard(session), token).ConfigureAwait(false) is { } body
        && SnapshotPageCodec.DecodeClosed(body.Span) == SnapshotError.None;

    private async ValueTask<ReadOnlyMemory<byte>?> AskAsync(
        DataNodeId node, SnapshotQuestion request, CancellationToken token)
    {
        using var late = new CancellationTokenSource(CallMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, token);
        try
        {
            var answer = await call(node, SnapshotPageCodec.Encode(request), either.Token).ConfigureAwait(false);
            return answer.Error == PeerError.None ? answer.Body : default(ReadOnlyMemory<byte>?);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return null;
        }
    }
}
