namespace Ambry.Metadata.Codec;

/// <summary>System settings; docs/formats.md, "Metadata: keys and values of a shard".</summary>
internal static class SettingCodec
{
    private const byte Version = 1;

    /// <summary>The name is in the key.</summary>
    public static byte[] Encode(Setting setting)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        writer.Number(setting.Version);
        writer.Bytes(setting.Value.Span, ISystemSettings.MaxValueBytes);
        return writer.Finish();
    }

    public static bool TryDecode(string name, ReadOnlySpan<byte> source, out Setting setting)
    {
        var reader = new RecordReader(source);
        reader.Version(Version);
        setting = new Setting(name, reader.Number(), reader.Bytes(ISystemSettings.MaxValueBytes).ToArray());
        return reader.AtEnd;
    }
}
