using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Serving;

/// <summary>Sends the stored bytes of versions. Thread safe.</summary>
internal sealed class ContentSource(SiteServices services, ScanSource scans)
{
    /// <summary>
    /// Small ranges are opened ahead, because each look-up and first read may cross the local network.
    /// </summary>
    private const int OpenedAhead = 8;

    public async ValueTask SendAsync(ContentRequest request, Stream output, CancellationToken token)
    {
        foreach (ContentRange[] ranges in request.Ranges.Chunk(OpenedAhead))
        {
            Task<(int Fault, IBlobReader? Reader)>[] opening = [.. ranges.Select(range => OpenAsync(range, token))];
            try
            {
                foreach (var (fault, reader) in await Task.WhenAll(opening))
                {
                    if (reader is not null)
                    {
                        await SendAsync(reader, output, token);
                    }
                    else if (fault < 0)
                    {
                        await ContentFrames.WriteHeadAsync(output, fault, 0, token);
                    }
                }
            }
            finally
            {
                foreach (var opened in opening.Where(one => one.IsCompletedSuccessfully))
                {
                    await ((await opened).Reader?.DisposeAsync() ?? default);
                }
            }
        }
    }

    private static async ValueTask SendAsync(IBlobReader reader, Stream output, CancellationToken token)
    {
        while (true)
        {
            ReadOnlyMemory<byte> block;
            try
            {
                block = await reader.ReadAsync(token);
            }
            catch (IOException)
            {
                await ContentFrames.WriteHeadAsync(output, ContentFrames.Unreadable, 0, token);
                return;
            }

            if (block.IsEmpty)
            {
                return;
            }

            await ContentFrames.WriteAsync(output, block, token);
        }
    }

    private async Task<(int Fault, IBlobReader? Reader)> OpenAsync(ContentRange range, CancellationToken token)
    {
        var (name, referenceId, offset, length, ticket) = range;
        if (length == 0)
        {
            return default;
        }

        var version = await scans.FindBucketAsync(name.Bucket, token) is { } bucket
            ? await services.Sites.FindVersionAsync(bucket, new ObjectKey(name.Key), new VersionRef(name.Number), token)
            : null;
        if (version is not { IsDeleteMarker: false } || version.ReferenceId != referenceId)
        {
            return (ContentFrames.Gone, BlobId.TryParse(ticket, out var blob) && offset >= 0 && length > 0
                ? await services.Content.OpenAsync(blob, offset, length, token)
                : null);
        }

        bool isInside = offset >= 0 && length > 0 && length <= SiteContent.StoredBytesOf(version) - offset;
        return (ContentFrames.Unreadable, isInside
            ? (await services.Content.OpenAsync(version, offset, length, ReadScope.IncludeDeleted, token)).Reader
            : null);
    }
}
