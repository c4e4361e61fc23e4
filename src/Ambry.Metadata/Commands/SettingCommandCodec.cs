using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Commands;

/// <summary>The bodies of the commands for system settings.</summary>
internal static class SettingCommandCodec
{
    public static void Write(RecordWriter writer, PutSettingCommand put)
    {
        writer.Text(put.Name);
        writer.OptionalNumber(put.Expected);
        writer.Bytes(put.Value.Span, ISystemSettings.MaxValueBytes);
    }

    public static void Write(RecordWriter writer, DeleteSettingCommand delete)
    {
        writer.Text(delete.Name);
        writer.OptionalNumber(delete.Expected);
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
