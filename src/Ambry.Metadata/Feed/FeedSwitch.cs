using Ambry.Metadata.Commands;

namespace Ambry.Metadata.Feed;

/// <summary>Knows whether the feed is on, and then gives commands their context. Thread safe.</summary>
internal sealed class FeedSwitch(TimeProvider time)
{
    private volatile bool _isOn;

    /// <summary>The clock that dates the commands.</summary>
    public TimeProvider Time => time;

    /// <summary>True once this process has seen that all shards record.</summary>
    public bool IsOn
    {
        get => _isOn;
        set => _isOn = value;
    }

    /// <summary>Returns the command with its context, or unchanged if no shard would use one.</summary>
    public Command Wrap(Command command, string bucketName = "", bool isVersioned = false, string metadata = "")
    {
        // A replica needs its mark also where nothing is recorded yet.
        var origin = ChangeOrigin.Current;
        if ((!_isOn && origin?.Cause != ChangeCause.Replication) || RecordedCommands.CauseOf(command) is not { } cause)
        {
            return command;
        }

        // A request may also pull its key from the source of an import, or change a bucket on its way.
        origin = origin is null || cause is ChangeCause.Import or ChangeCause.Site ? new ChangeOrigin(cause)
            : origin.Cause == ChangeCause.Other || !IsOfObject(command) ? origin with { Cause = cause }
            : origin;
        origin = origin.KeepsMetadata ? origin with { Metadata = metadata } : origin;
        return new InContextCommand(new ChangeContext(origin, time.GetUtcNow(), bucketName, isVersioned), command);
    }

    /// <summary>For a command whose submission does not raise the command level.</summary>
    public Command WrapIfOn(Command command) => _isOn ? Wrap(command) : command;

    private static bool IsOfObject(Command command) => command
        is not (CreateBucketCommand or SetBucketSettingCommand or EndDeletionCommand or PutSettingCommand
            or DeleteSettingCommand);
}
