using Ambry.Metadata.Codec;
using Ambry.Metadata.Undo;

namespace Ambry.Metadata.Commands;

/// <summary>Encodes commands; docs/formats.md, "Metadata: node log entry".</summary>
internal static class CommandCodec
{
    private const byte Version = 1;

    /// <exception cref="ArgumentException">A field is out of its bounds.</exception>
    public static byte[] Encode(Command command)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        writer.Byte((byte)command.Kind);
        CommandTable.Write(writer, command);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(writer.Length, RecordLimits.CommandBytes, nameof(command));
        return writer.Finish();
    }

    public static bool TryDecode(ReadOnlySpan<byte> source, out Command? command)
    {
        var reader = new RecordReader(source);
        reader.Version(Version);
        command = CommandTable.Read(ref reader, (CommandKind)reader.Byte());
        return command is not null && reader.AtEnd;
    }

    /// <summary>
    /// Whether an encoded command removes all parts of an upload. Even a short one can cause 20,000 changes.
    /// </summary>
    public static bool EndsUpload(ReadOnlySpan<byte> command) =>
        command is [_, (byte)CommandKind.AbortUpload or (byte)CommandKind.CompleteVersion, ..]
            or [_, (byte)CommandKind.InContext, (byte)CommandKind.CompleteVersion, ..]
        || (command is [_, var outer, var inner, ..] && TrashCodec.IsRetain((CommandKind)outer)
            && !TrashCodec.IsRetain((CommandKind)inner) && EndsUpload(command[1..]));
}
