using System.Diagnostics;
using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Commands;

/// <summary>The bodies of the commands for system settings.</summary>
internal static class SettingCommandCodec
{
    public static void Write(RecordWriter writer, Command command)
    {
        switch (command)
        {
            case PutSettingCommand put:
                writer.Text(put.Name);
                writer.OptionalNumber(put.Expected);
                writer.Bytes(put.Value.Span, ISystemSettings.MaxValueBytes);
                break;
            case DeleteSettingCommand delete:
                writer.Text(delete.Name);
                writer.OptionalNumber(delete.Expected);
                break;
            default:
                throw new UnreachableException();
        }
    }

    public static Command Read(ref RecordReader reader, CommandKind kind)
    {
        string name = reader.Text();
        ulong? expected = reader.OptionalNumber();
        return kind == CommandKind.DeleteSetting
            ? new DeleteSettingCommand(name, expected)
            : new PutSettingCommand(name, reader.Bytes(ISystemSettings.MaxValueBytes).ToArray(), expected, kind);
    }
}
