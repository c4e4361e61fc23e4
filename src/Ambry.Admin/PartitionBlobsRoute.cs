using Ambry.ClusterMap.Status;
using Ambry.Protocol;
using Ambry.Server;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>
/// GET /partitions/{partition}/blobs?after=LSN&amp;max=N returns a replica's records as JSON lines; content=verify also
/// reads and checks their content. The last line gives the next position; a response without it is truncated.
/// </summary>
internal static class PartitionBlobsRoute
{
    private const long RecordsDefault = 1000;

    /// <summary>A page of the largest blobs is 16 GiB to read.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    public static AdminRoute Create(Func<StorageNode?> storage) =>
        new("GET", "/partitions/{}/blobs", StorageRoutes.On(storage, AnswerAsync)) { Limit = Limit };

    private static async Task AnswerAsync(AdminCall call, StorageNode node)
    {
        string content = call.Context.Request.Query["content"].ToString();
        if (call.TryPartition(0) is not { } partition
            || !call.TryNumber("after", 0, out long after)
            || !call.TryNumber("max", RecordsDefault, out long max)
            || max is < 1 or > StorageNode.MaxPageRecords
            || content is not ("" or "verify"))
        {
            await call.BadRequestAsync(
                $"give a partition, after=LSN, max=1 to {StorageNode.MaxPageRecords}, and content=verify or nothing");
            return;
        }

        BlobPage page = await node.ListBlobsAsync(partition, after, (int)max, content.Length > 0, call.Token);
        if (page.Error != PeerError.None)
        {
            await StorageRoutes.AnswerAsync(call, page.Error);
            return;
        }

        using var lines = new MemoryStream();
        foreach (BlobRecord record in page.Records)
        {
            lines.Write(RecordLine.Of(record.Entry, ToName(record.Content)).ToJson());
            lines.WriteByte((byte)'\n');
        }

        bool isEnd = page.Records.Count == 0 || page.NextLsn >= page.LastLsn;
        lines.Write(new RecordsEnd(page.NextLsn, isEnd, page.LastLsn).ToJson());
        lines.WriteByte((byte)'\n');
        await call.BytesAsync(StatusCodes.Status200OK, "application/x-ndjson", lines.ToArray());
    }

    /// <summary>A put that has since been deleted or has expired has no readable content.</summary>
    private static string? ToName(PeerError? content) => content switch
    {
        null or PeerError.Deleted or PeerError.Expired => null,
        PeerError.None => RecordLine.ContentOk,
        PeerError.NotFound => RecordLine.ContentMissing,
        _ => RecordLine.ContentCorrupt,
    };
}
