using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;

namespace Ambry.Metadata.Undo;

/// <summary>Knows whether undo is on, and then makes commands keep what they remove. Thread safe.</summary>
internal sealed class UndoSwitch(TimeProvider time)
{
    private const int NameLengthMax = 128;

    private readonly Lock _gate = new();
    private readonly AsyncLocal<Attribution?> _repeated = new();
    private volatile UndoPolicy? _policy;
    private ulong _version;

    public UndoPolicy? Policy => _policy;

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

    public void Forget()
    {
        lock (_gate)
        {
            (_policy, _version) = (null, 0);
        }
    }

    public void KeepAs(Attribution removal) => _repeated.Value = removal;

    public Command Wrap(Command command)
    {
        if (_policy is null && _repeated.Value is { } removal && TrashCodec.MayRetain(command))
        {
            return new RetainCommand(removal, command);
        }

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
