using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;
using Ambry.Protocol;

namespace Ambry.Metadata.State;

/// <summary>Applies the upload commands. Stateless.</summary>
internal static class UploadCommands
{
    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, CreateUploadCommand command, CancellationToken token)
    {
        if (await context.IsClosedAsync(command.Bucket, token))
        {
            return new CommandOutcome(MetadataError.NoSuchBucket);
        }

        if (!TagLimits.AreInBounds(command.Upload.Tags))
        {
            return new CommandOutcome(MetadataError.TooLarge);
        }

        byte[] key = StateKeys.Upload(command.Bucket, command.Upload.Key, command.Upload.Id);
        context.Writes.Set(key, UploadCodec.Encode(command.Upload));
        return CommandOutcome.Done;
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, PutPartCommand command, CancellationToken token)
    {
        var error = await FindUploadAsync(context, command.Bucket, command.Key, command.Upload, token);
        if (error != MetadataError.None)
        {
            return new CommandOutcome(error);
        }

        byte[] key = StateKeys.Part(command.Bucket, command.Key, command.Upload, command.Part.Number);
        if (await context.Writes.GetAsync(key, token) is { } bytes)
        {
            var displaced = StoredValues.Part(bytes);
            context.Remove(key, Usage.Of(displaced));
            if (displaced.Blob != command.Part.Blob)
            {
                await context.QueueDeletionAsync(displaced.Blob, token);
            }
        }

        context.Writes.Set(key, UploadCodec.EncodePart(command.Part));
        context.Counters?.Report(key, Usage.Of(command.Part));
        return CommandOutcome.Done;
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, AbortUploadCommand command, CancellationToken token)
    {
        var error = await FindUploadAsync(context, command.Bucket, command.Key, command.Upload, token);
        if (error != MetadataError.None)
        {
            return new CommandOutcome(error);
        }

        var parts = await ReadPartsAsync(context, command.Bucket, command.Key, command.Upload, token);
        await EndAsync(context, command.Bucket, command.Key, command.Upload, parts, kept: [], token);
        return CommandOutcome.Done;
    }

    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, CompleteUploadCommand command, CancellationToken token)
    {
        var error = await FindUploadAsync(context, command.Bucket, command.Key, command.Upload, token);
        if (error == MetadataError.NoSuchBucket)
        {
            return new CommandOutcome(error);
        }

        var current = await context.FindCurrentAsync(command.Bucket, command.Key, token);
        if (error == MetadataError.NoSuchUpload)
        {
            return current?.UploadId == command.Upload
                ? new CommandOutcome(MetadataError.None, current)
                : new CommandOutcome(error);
        }

        var parts = await ReadPartsAsync(context, command.Bucket, command.Key, command.Upload, token);
        var blobs = parts.ToDictionary(p => p.Number, p => p.Blob);
        bool areCurrent = command.UsedParts.All(
            used => blobs.TryGetValue(used.Number, out var blob) && blob == used.Blob);
        error = !areCurrent ? MetadataError.InvalidPart
            : !TagLimits.AreInBounds(command.Version.Tags) ? MetadataError.TooLarge
            : command.Condition.Check(current);
        if (error != MetadataError.None)
        {
            return new CommandOutcome(error);
        }

        var version = command.Version with { UploadId = command.Upload };
        var installed = await VersionChain.InstallAsync(
            context, command.Bucket, command.Key, version, current, command.Mode, token);
        var kept = command.UsedParts.Select(p => p.Blob).ToHashSet();
        await EndAsync(context, command.Bucket, command.Key, command.Upload, parts, kept, token);
        return new CommandOutcome(MetadataError.None, installed);
    }

    private static async ValueTask<MetadataError> FindUploadAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, Guid upload, CancellationToken token)
    {
        if (await context.IsClosedAsync(bucket, token))
        {
            return MetadataError.NoSuchBucket;
        }

        return await context.Writes.GetAsync(StateKeys.Upload(bucket, key, upload), token) is null
            ? MetadataError.NoSuchUpload
            : MetadataError.None;
    }

    /// <summary>Part numbers bound the result to 10,000 parts.</summary>
    private static async ValueTask<List<PartRecord>> ReadPartsAsync(
        ApplyContext context, BucketId bucket, ObjectKey key, Guid upload, CancellationToken token)
    {
        var items = await context.Writes.ScanAsync(
            StateKeys.Part(bucket, key, upload, 0),
            StateKeys.Part(bucket, key, upload, RecordLimits.Parts + 1),
            RecordLimits.Parts,
            token);
        return [.. items.Select(item => StoredValues.Part(item.Value))];
    }

    private static async ValueTask EndAsync(
        ApplyContext context,
        BucketId bucket,
        ObjectKey key,
        Guid upload,
        List<PartRecord> parts,
        HashSet<BlobId> kept,
        CancellationToken token)
    {
        foreach (var part in parts)
        {
            context.Remove(StateKeys.Part(bucket, key, upload, part.Number), Usage.Of(part));
            if (!kept.Contains(part.Blob))
            {
                await context.QueueDeletionAsync(part.Blob, token);
            }
        }

        context.Writes.Remove(StateKeys.Upload(bucket, key, upload));
    }
}
