using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Importing;
using Ambry.Metadata.Sites;

namespace Ambry.Metadata.Undo;

/// <summary>Knows whether undo is on, and then makes commands keep what they remove. Thread safe.</summary>
internal sealed class UndoSwitch(TimeProvider time)
{
    private const int NameLengthMax = 128;

    /// <summary>How long an old or absent metadata replica is not asked for its level again.</summary>
    private static readonly TimeSpan RaisePause = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private volatile UndoPolicy? _policy;
    private ulong _version;
    private long? _refusedAt;

    public UndoPolicy? Policy => _policy;

    /// <summary>While versioning is suspended, every write may replace a null marker.</summary>
    public static bool MayRemoveMarker(RetainCommand command, VersioningMode mode) =>
        mode == VersioningMode.Suspended || (command.Inner is InContextCommand wrapped ? wrapped.Inner : command.Inner)
            is DeleteVersionCommand or ExpireCommand { Expiry.Kind: not ExpiryKind.Current } or MergeTombstoneCommand
            or ReviseImportedCommand or ReturnVersionCommand;

    /// <summary>Lets the store keep delete markers, if all replicas can. A removal must work without that.</summary>
    public async ValueTask<MetadataError> RaiseAsync(SystemSettings settings, CancellationToken token)
    {
        lock (_gate)
        {
            if (settings.HasRaised(CommandLevel.History)
                || (_refusedAt is { } at && time.GetElapsedTime(at) < RaisePause))
            {
                return MetadataError.None;
            }
        }

        var error = await settings.RaiseLevelAsync(CommandLevel.History, token);
        lock (_gate)
        {
            bool isRefused = error is MetadataError.NotUpgraded or MetadataError.Full;
            _refusedAt = isRefused ? time.GetTimestamp() : null;
            return isRefused ? MetadataError.None : error;
        }
    }

    /// <summary>Ignores a setting that a later read has overtaken.</summary>
    public void Learn(Setting setting)
    {
        lock (_gate)
        {
            if (setting.Version > _version)
            {
                (_policy, _version) = (TrashCodec.Policy(setting.Value), setting.Version);
            }
        }
    }

    public Command Wrap(Command command)
    {
        if (_policy?.Since is null || !TrashCodec.MayRetain(command))
        {
            return command;
        }

        string by = RecordedCommands.CauseOf(command is InContextCommand wrapped ? wrapped.Inner : command) switch
        {
            ChangeCause.Lifecycle => "a lifecycle rule",
            ChangeCause.Import => "an import",
            ChangeCause.Site => "another site",
            _ => ChangeOrigin.Current?.Caller ?? "",
        };
        return new RetainCommand(new(time.GetUtcNow(), by[..Math.Min(by.Length, NameLengthMax)]), command);
    }
}
