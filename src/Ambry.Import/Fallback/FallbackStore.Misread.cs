using Ambry.Import.Repair;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Import.Fallback;

// Content that release 0.4.0 misread reaches no client, and no other key that the repair may have passed.
internal sealed partial class FallbackStore
{
    private readonly MisreadCheck _misreads;

    public async ValueTask<Outcome<StoredObject>> AppendObjectAsync(
        StoredObject current, AppendObjectRequest request, CancellationToken token)
    {
        await RequireRightAsync(current, token);
        return await _store.AppendObjectAsync(current, request, token);
    }

    public async ValueTask<Outcome<PartRecord>> SharePartAsync(
        StoredObject source,
        ObjectPath path,
        string uploadId,
        int partNumber,
        ContentDigest digest,
        CancellationToken token)
    {
        await RequireRightAsync(source, token);
        return await _store.SharePartAsync(source, path, uploadId, partNumber, digest, token);
    }

    private async ValueTask<Outcome<ObjectReader>> OpenCheckedAsync(
        StoredObject source, long offset, long length, CancellationToken token)
    {
        await RequireRightAsync(source, token);
        return await _store.OpenReadAsync(source, offset, length, token);
    }

    private Task RequireRightAsync(StoredObject source, CancellationToken token) =>
        _misreads.IsGuarding ? _misreads.RequireRightAsync(source, token) : Task.CompletedTask;

    private async ValueTask RequireRightAsync(ObjectPath path, string? versionId, CancellationToken token)
    {
        if (_misreads.IsGuarding && (await _store.FindObjectAsync(path, versionId, token)).Value is { } source)
        {
            await RequireRightAsync(source, token);
        }
    }
}
