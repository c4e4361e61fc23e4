using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;

namespace Ambry.Metadata.State;

/// <summary>Changes an opaque field of a version in place. Stateless.</summary>
internal static class FieldCommands
{
    public static async ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, SetFieldCommand command, CancellationToken token)
    {
        var found = await VersionChain.FindAsync(context, command.Bucket, command.Key, command.Version, token);
        if (found is not var (version, isCurrent) || version.ReferenceId != command.Present || version.IsDeleteMarker)
        {
            return new CommandOutcome(MetadataError.NoSuchVersion);
        }

        // The lock is not opaque: it changes only by its own rules.
        var changed = version with { Fields = version.Fields.With(command.Field.Number, command.Field.Value) };
        if (command.Field.Number <= VersionFields.Lock || changed.Fields.Count > RecordLimits.Fields)
        {
            return new CommandOutcome(MetadataError.TooLarge);
        }

        VersionChain.Update(context, command.Bucket, command.Key, changed, isCurrent);
        return new CommandOutcome(MetadataError.None, changed);
    }
}
