using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>Opens blobs for reading and asks for their properties. Thread safe.</summary>
internal sealed class ReadOperation(RouterServices services, BlobFetcher fetcher)
{
    public ValueTask<OpenBlobResult> OpenAsync(
        BlobId id, long offset, long length, bool includeDeleted, CancellationToken token) =>
        offset < 0 || length < 0 ? new(new OpenBlobResult(RouterError.BadRequest, null))
        : services.NotFounds.Contains(id) ? new(new OpenBlobResult(RouterError.NotFound, null))
        : id.IsList ? OpenCompositeAsync(id, offset, length, includeDeleted, token)
        : OpenSimpleAsync(id, offset, length, includeDeleted, token);

    public async ValueTask<BlobPropertiesResult> GetPropertiesAsync(
        BlobId id, bool includeDeleted, CancellationToken token)
    {
        int length = id.IsList ? CompositeFormat.HeaderLength : 0;
        if (services.NotFounds.Contains(id))
        {
            return new BlobPropertiesResult(RouterError.NotFound, null, default);
        }

        FetchResult result = await fetcher.FetchAsync(
            new GetBlobRequest(id, 0, length, includeDeleted, includeDeleted), length, length, token);
        using GetBlobResponse? response = result.Response;
        if (response is null)
        {
            Remember(id, result.IsAbsent);
            return new BlobPropertiesResult(result.Error, null, default);
        }

        BlobProperties properties = response.Properties!;
        if (id.IsList)
        {
            if (!CompositeFormat.TryReadHeader(response.Content.Span, out long totalBytes, out _))
            {
                Log.BadComposite(services.Logger, id);
                return new BlobPropertiesResult(RouterError.Corrupt, null, default);
            }

            properties = properties with { SizeBytes = totalBytes };
        }

        // Disposing the response releases its memory, so the small user metadata is copied.
        return new BlobPropertiesResult(RouterError.None, properties, response.UserMetadata.ToArray());
    }

    public async ValueTask<BlobPartsResult> GetPartsAsync(BlobId id, bool includeDeleted, CancellationToken token)
    {
        if (!id.IsList)
        {
            return new BlobPartsResult(RouterError.BadRequest, []);
        }

        PartListResult list = await fetcher.FetchPartsAsync(id, includeDeleted, isNested: false, token);
        return new BlobPartsResult(list.Error, list.Parts);
    }

    private void Remember(BlobId id, bool isAbsent)
    {
        if (isAbsent)
        {
            services.NotFounds.Add(id);
        }
    }

    private async ValueTask<OpenBlobResult> OpenSimpleAsync(
        BlobId id, long offset, long length, bool includeDeleted, CancellationToken token)
    {
        bool isSmall = services.TryReserveSmallRead(length);
        ByteBudget budget = isSmall ? services.SmallReadReserve : services.Budget;
        int step = services.GetReadStepMax();
        int wanted = isSmall || length <= RouterServices.WithSlack(step) ? (int)length : step;
        if (!isSmall && !await budget.ReserveAsync(wanted, token))
        {
            return new OpenBlobResult(RouterError.Busy, null);
        }

        int reservedBytes = wanted;
        try
        {
            var request = new GetBlobRequest(id, offset, wanted, includeDeleted, includeDeleted);
            FetchResult result = await fetcher.FetchAsync(new(request, null, wanted) { TakesPieces = true }, token);
            if (result.Response is null)
            {
                Remember(id, result.IsAbsent);
                return new OpenBlobResult(result.Error, null);
            }

            // The reservation for the range beyond the content's end is released at once.
            int fetchedBytes = result.Length;
            reservedBytes = wanted - fetchedBytes;
            var blob = new BlobPart(id, result.Response.Properties!.SizeBytes);
            long left = Math.Max(0, blob.SizeBytes - offset);
            var block = new FetchedBlock(budget, fetchedBytes, result);
            return new OpenBlobResult(
                RouterError.None,
                new SimpleBlobReader(services, fetcher, blob, block, offset, offset + Math.Min(length, left)));
        }
        finally
        {
            budget.Release(reservedBytes);
        }
    }

    private async ValueTask<OpenBlobResult> OpenCompositeAsync(
        BlobId id, long offset, long length, bool includeDeleted, CancellationToken token)
    {
        long end = length > long.MaxValue - offset ? long.MaxValue : offset + length;
        PartListResult list = await fetcher.FetchPartsAsync(id, includeDeleted, isNested: false, (offset, end), token);
        if (list.Error != RouterError.None)
        {
            Remember(id, list.IsAbsent);
            return new OpenBlobResult(list.Error, null);
        }

        var cursor = new CompositeCursor(
            fetcher, list.Parts, offset - list.SkippedBytes, end - list.SkippedBytes, services.GetReadStepMax);
        var reader = new CompositeBlobReader(services, fetcher, cursor);
        RouterError error = RouterError.Internal;
        try
        {
            error = await reader.PrimeAsync(token);
        }
        finally
        {
            if (error != RouterError.None)
            {
                await reader.DisposeAsync();
            }
        }

        return new OpenBlobResult(error, error == RouterError.None ? reader : null);
    }
}
