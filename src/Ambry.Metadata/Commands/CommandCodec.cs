using Ambry.Metadata.Codec;
using Ambry.Metadata.Quotas;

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
        switch (command)
        {
            case CreateBucketCommand or SetBucketSettingCommand:
                BucketCommandCodec.Write(writer, command);
                break;
            case BeginDeletionCommand or EndDeletionCommand or CloseForDeletionCommand:
                DeletionCommandCodec.Write(writer, command);
                break;
            case SetLockCommand or DeleteVersionCommand { Check: not null }:
                LockCommandCodec.Write(writer, command);
                break;
            case CommitObjectCommand or DeleteObjectCommand or DeleteVersionCommand or SetTagsCommand:
                ObjectCommandCodec.Write(writer, command);
                break;
            case CreateUploadCommand or PutPartCommand or AbortUploadCommand or CompleteUploadCommand:
                UploadCommandCodec.Write(writer, command);
                break;
            case QuotaCommand quota:
                QuotaCommandCodec.Write(writer, quota);
                break;
            case SetFieldCommand set:
                FieldCommandCodec.Write(writer, set);
                break;
            case ExpireCommand expire:
                expire.Write(writer);
                break;
            case SupersedeCommand supersede:
                ExchangeCommandCodec.Write(writer, supersede);
                break;
            case ExchangeCommand exchange:
                ExchangeCommandCodec.Write(writer, exchange);
                break;
            case PutSettingCommand or DeleteSettingCommand:
                SettingCommandCodec.Write(writer, command);
                break;
            default:
                ReferenceCommandCodec.Write(writer, command);
                break;
        }

        ArgumentOutOfRangeException.ThrowIfGreaterThan(writer.Length, RecordLimits.CommandBytes, nameof(command));
        return writer.Finish();
    }

    public static bool TryDecode(ReadOnlySpan<byte> source, out Command? command)
    {
        var reader = new RecordReader(source);
        reader.Version(Version);
        var kind = (CommandKind)reader.Byte();
        command = kind switch
        {
            CommandKind.CreateBucket or CommandKind.SetBucketSetting or CommandKind.CreateBucketWithSettings =>
                BucketCommandCodec.Read(ref reader, kind),
            >= CommandKind.CommitVersion and <= CommandKind.SetTags => ObjectCommandCodec.Read(ref reader, kind),
            >= CommandKind.CountUsage and <= CommandKind.GrantShare => QuotaCommandCodec.Read(ref reader, kind),
            CommandKind.SetLock or CommandKind.DeleteCheckedVersion => LockCommandCodec.Read(ref reader, kind),
            CommandKind.SupersedeVersion => ExchangeCommandCodec.ReadSupersede(ref reader),
            CommandKind.SetField => FieldCommandCodec.Read(ref reader),
            CommandKind.Expire => ExpireCommand.Read(ref reader),
            CommandKind.PutPart or CommandKind.AbortUpload or CommandKind.BeginUpload or CommandKind.CompleteVersion =>
                UploadCommandCodec.Read(ref reader, kind),
            CommandKind.ReleaseReference or CommandKind.AddVersionReference or CommandKind.AcknowledgeGarbage =>
                ReferenceCommandCodec.Read(ref reader, kind),
            >= CommandKind.BeginDeletion and <= CommandKind.ReopenAfterDeletion =>
                DeletionCommandCodec.Read(ref reader, kind),
            CommandKind.PutSetting or CommandKind.DeleteSetting or CommandKind.PutSettingOfMany =>
                SettingCommandCodec.Read(ref reader, kind),
            CommandKind.ExchangeVersion or CommandKind.ExtendVersion => ExchangeCommandCodec.Read(ref reader, kind),
            _ => null,
        };
        return command is not null && reader.AtEnd;
    }

    /// <summary>
    /// Whether an encoded command removes all parts of an upload. Even a short one can cause 20,000 changes.
    /// </summary>
    public static bool EndsUpload(ReadOnlySpan<byte> command) =>
        command.Length > 1 && (CommandKind)command[1] is CommandKind.AbortUpload or CommandKind.CompleteVersion;
}
