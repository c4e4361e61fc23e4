using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Importing;
using Ambry.Metadata.Quotas;
using Ambry.Metadata.Shards;
using Ambry.Metadata.Sites;
using Ambry.Metadata.State;
using Ambry.Metadata.Undo;

namespace Ambry.Metadata.Operations;

/// <summary>The shards of a store and its bucket cache. Routes commands and queries. Thread safe.</summary>
internal sealed class ShardSet(IReadOnlyList<IShard> shards, BucketCache buckets, SystemSettings settings)
{
    public int Count => shards.Count;

    public IReadOnlyList<IShard> All => shards;

    public BucketCache Buckets => buckets;

    public SystemSettings Settings => settings;

    public FeedSwitch Feed => settings.Feed;

    public UndoSwitch Undo { get; } = new(settings.Feed.Time);

    public MetadataCipher Cipher { get; } = new(settings);

    public QuotaForecast Forecast { get; } = new();

    public bool IsReady => shards.All(shard => shard.IsOpen);

    public IShard ShardOf(BucketRecord bucket, ObjectKey key) => shards[SlotMap.ShardOf(bucket, key, Count)];

    public IEnumerable<IShard> ShardsOf(BucketRecord bucket) =>
        SlotMap.ShardsOf(bucket, Count).Select(number => shards[number]);

    /// <summary>Submits a command, unless a replica of the store is too old for it.</summary>
    public ValueTask<CommandOutcome> SubmitAsync(IShard shard, Command command, CancellationToken token) =>
        CommandTable.LevelOf(command) is > CommandLevel.First and var level && !settings.HasRaised(level)
            ? RaiseAndSubmitAsync(shard, command, level, token)
            : shard.SubmitAsync(CommandCodec.Encode(command), token);

    public async ValueTask<MetadataError> ChangeAsync(IShard shard, Command command, CancellationToken token)
    {
        var outcome = await SubmitAsync(shard, command, token);
        return outcome.Error;
    }

    /// <summary>Reads or throws, for methods whose result cannot express Unavailable.</summary>
    public static async ValueTask<ShardPage> RequireAsync(IShard shard, ShardQuery query, CancellationToken token)
    {
        var page = await shard.ReadAsync(query, token);
        return page.Error is MetadataError.None or MetadataError.NoSuchBucket
            ? page
            : throw new IOException($"Shard {shard.Number} of the metadata store cannot answer: {page.Error}.");
    }

    /// <summary>Returns None if the bucket exists.</summary>
    public MetadataError CheckBucket(BucketRecord bucket) => buckets.Contains(bucket)
        ? MetadataError.None
        : shards[0].IsOpen ? MetadataError.NoSuchBucket : MetadataError.Unavailable;

    /// <summary>
    /// The bucket's current versioning mode. The caller's record may date from the start of a long upload; using it
    /// would lose the replaced version if versioning was enabled since.
    /// </summary>
    public VersioningMode ModeOf(BucketRecord bucket) => (buckets.Find(bucket.Id) ?? bucket).Versioning;

    public ValueTask<ObjectResult> ChangeObjectAsync(
        BucketRecord bucket, ObjectKey key, Command command, CancellationToken token) =>
        ChangeObjectAsync(bucket, key, command, retain: null, token);

    /// <param name="retain">Decides in place of <see cref="Undo"/> whether the command keeps what it removes.</param>
    public async ValueTask<ObjectResult> ChangeObjectAsync(
        BucketRecord bucket, ObjectKey key, Command command, Func<Command, Command>? retain, CancellationToken token)
    {
        if (Feed.IsOn && command is not MergeTombstoneCommand
            && buckets.Find(bucket.Id)?.HasSetting(SharedNames.DeletionHold) == true)
        {
            // Busy would end the session with a peer, while a missing bucket fails only this version.
            return new(command is MergeVersionCommand ? MetadataError.NoSuchBucket : MetadataError.Busy, null);
        }

        string metadata = ChangeOrigin.Current is { KeepsMetadata: true } && EventMetadata.Encode(command) is { } json
            ? await Cipher.EncryptAsync(json, token)
            : "";

        // Clients have seen such a version before its arrival, so it must get no install time. It removes nothing.
        bool fallsBack = command is ImportVersionCommand import
            && import.Fallback != Guid.Empty && import.Replaces == Guid.Empty;
        command = Feed.Wrap(command, bucket.Name, Feed.IsOn && ModeOf(bucket) != VersioningMode.Off, metadata);
        command = fallsBack ? command : retain?.Invoke(command) ?? Undo.Wrap(command);
        if (command is RetainCommand kept && ModeOf(bucket) is not VersioningMode.Off and var mode)
        {
            var refusal = UndoSwitch.MayRemoveMarker(kept, mode) ? await Undo.RaiseAsync(settings, token) : default;
            if (refusal != MetadataError.None)
            {
                return new(refusal, null);
            }

            command = settings.HasRaised(CommandLevel.History)
                ? new RetainCommand(kept.Attribution, kept.Inner, CommandKind.RetainHistory)
                : command;
        }

        var outcome = buckets.Contains(bucket)
            ? await SubmitAsync(ShardOf(bucket, key), command, token)
            : new CommandOutcome(MetadataError.NoSuchBucket);
        if (outcome.Error == MetadataError.ShareExceeded)
        {
            Forecast.OnShareExceeded(bucket);
            outcome = await QuotaAdmission.RetryAsync(this, bucket, ShardOf(bucket, key), command, outcome);
        }

        return new ObjectResult(outcome.Error, outcome.Version);
    }

    private async ValueTask<CommandOutcome> RaiseAndSubmitAsync(
        IShard shard, Command command, int level, CancellationToken token) =>
        await settings.RaiseLevelAsync(level, token) is not MetadataError.None and var refusal
            ? new CommandOutcome(refusal)
            : await shard.SubmitAsync(CommandCodec.Encode(command), token);
}
