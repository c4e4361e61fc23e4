using Ambry.Metadata.Codec;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Importing;
using Ambry.Metadata.Quotas;
using Ambry.Metadata.Sites;
using Ambry.Metadata.State;
using Ambry.Metadata.Undo;
using static Ambry.Metadata.Commands.CommandLevel;

namespace Ambry.Metadata.Commands;

/// <summary>
/// The level, the codec and the handler of every command. A row needs all of them, and a kind without a row can be
/// neither written nor read. Immutable.
/// </summary>
internal static class CommandTable
{
    private static readonly Row?[] ByKind = Index(
    [
        new Row<CreateBucketCommand>(
            [CommandKind.CreateBucket, CommandKind.CreateBucketWithSettings],
            create => OfBucketSettings(create.Settings?.Keys),
            BucketCommandCodec.Read, BucketCommandCodec.Write, BucketCommands.ApplyAsync),
        new Row<SetBucketSettingCommand>(
            [CommandKind.SetBucketSetting], set => OfBucketSettings([set.Setting]),
            BucketCommandCodec.Read, BucketCommandCodec.Write, BucketCommands.ApplyAsync),
        new Row<BeginDeletionCommand>(
            [CommandKind.BeginDeletion], _ => First,
            DeletionCommandCodec.Read, DeletionCommandCodec.Write, DeletionCommands.ApplyAsync),
        new Row<EndDeletionCommand>(
            [CommandKind.RemoveDeleted, CommandKind.AbandonDeletion], _ => First,
            DeletionCommandCodec.Read, DeletionCommandCodec.Write, DeletionCommands.ApplyAsync),
        new Row<CloseForDeletionCommand>(
            [CommandKind.CloseForDeletion, CommandKind.ReopenAfterDeletion], _ => First,
            DeletionCommandCodec.Read, DeletionCommandCodec.Write, DeletionCommands.ApplyAsync),
        new Row<CommitObjectCommand>(
            [CommandKind.CommitVersion], commit => Of(commit.Version.Fields),
            ObjectCommandCodec.Read, ObjectCommandCodec.Write, ObjectCommands.ApplyAsync),
        new Row<DeleteObjectCommand>(
            [CommandKind.DeleteCurrent], _ => First,
            ObjectCommandCodec.Read, ObjectCommandCodec.Write, ObjectCommands.ApplyAsync),
        new Row<DeleteVersionCommand>(
            [CommandKind.DeleteVersion], _ => First,
            ObjectCommandCodec.Read, ObjectCommandCodec.Write, ObjectCommands.ApplyAsync),
        new Row<DeleteVersionCommand>(
            [CommandKind.DeleteCheckedVersion], _ => Fields,
            LockCommandCodec.Read, LockCommandCodec.Write, ObjectCommands.ApplyAsync),
        new Row<SetTagsCommand>(
            [CommandKind.SetTags], _ => First,
            ObjectCommandCodec.Read, ObjectCommandCodec.Write, ObjectCommands.ApplyAsync),
        new Row<SetFieldCommand>(
            [CommandKind.SetField], set => Math.Max(Fields, OfField(set.Field.Number)),
            FieldCommandCodec.Read, FieldCommandCodec.Write, FieldCommands.ApplyAsync),
        new Row<SetLockCommand>(
            [CommandKind.SetLock], _ => Fields,
            LockCommandCodec.Read, LockCommandCodec.Write, FieldCommands.ApplyAsync),
        new Row<ExchangeCommand>(
            [CommandKind.ExchangeVersion, CommandKind.ExtendVersion], exchange => Of(exchange.Version?.Fields ?? []),
            ExchangeCommandCodec.Read, ExchangeCommandCodec.Write, ExchangeCommands.ApplyAsync),
        new Row<SupersedeCommand>(
            [CommandKind.SupersedeVersion], supersede => Math.Max(Fields, Of(supersede.Version.Fields)),
            ExchangeCommandCodec.ReadSupersede, ExchangeCommandCodec.Write, ExchangeCommands.ApplyAsync),
        new Row<ExpireCommand>(
            [CommandKind.Expire], _ => Fields,
            ExpireCommandCodec.Read, ExpireCommandCodec.Write, ExpireCommands.ApplyAsync),
        new Row<CreateUploadCommand>(
            [CommandKind.BeginUpload], create => Of(create.Upload.Fields),
            UploadCommandCodec.Read, UploadCommandCodec.Write, UploadCommands.ApplyAsync),
        new Row<PutPartCommand>(
            [CommandKind.PutPart], _ => First,
            UploadCommandCodec.Read, UploadCommandCodec.Write, UploadCommands.ApplyAsync),
        new Row<AbortUploadCommand>(
            [CommandKind.AbortUpload], _ => First,
            UploadCommandCodec.Read, UploadCommandCodec.Write, UploadCommands.ApplyAsync),
        new Row<CompleteUploadCommand>(
            [CommandKind.CompleteVersion], complete => Of(complete.Version.Fields),
            UploadCommandCodec.Read, UploadCommandCodec.Write, UploadCommands.ApplyAsync),
        new Row<AddReferenceCommand>(
            [CommandKind.AddVersionReference], _ => First,
            ReferenceCommandCodec.Read, ReferenceCommandCodec.Write, ReferenceCommands.ApplyAsync),
        new Row<ReleaseReferenceCommand>(
            [CommandKind.ReleaseReference], _ => First,
            ReferenceCommandCodec.Read, ReferenceCommandCodec.Write, ReferenceCommands.ApplyAsync),
        new Row<AcknowledgeGarbageCommand>(
            [CommandKind.AcknowledgeGarbage], _ => First,
            ReferenceCommandCodec.Read, ReferenceCommandCodec.Write, ReferenceCommands.ApplyAsync),
        new Row<PutSettingCommand>(
            [CommandKind.PutSetting], _ => First,
            SettingCommandCodec.Read, SettingCommandCodec.Write, SettingCommands.ApplyAsync),
        new Row<PutSettingCommand>(
            [CommandKind.PutSettingOfMany], _ => ManySettings,
            SettingCommandCodec.Read, SettingCommandCodec.Write, SettingCommands.ApplyAsync),
        new Row<DeleteSettingCommand>(
            [CommandKind.DeleteSetting], _ => First,
            SettingCommandCodec.Read, SettingCommandCodec.Write, SettingCommands.ApplyAsync),
        new Row<CountUsageCommand>(
            [CommandKind.CountUsage], _ => Fields,
            QuotaCommandCodec.Read, (_, _) => { }, QuotaCommands.ApplyAsync),
        new Row<AssignOwnersCommand>(
            [CommandKind.AssignOwners], _ => Fields,
            QuotaCommandCodec.Read, QuotaCommandCodec.Write, QuotaCommands.ApplyAsync),
        new Row<FreezeShareCommand>(
            [CommandKind.FreezeShare], _ => Fields,
            QuotaCommandCodec.Read, QuotaCommandCodec.Write, QuotaCommands.ApplyAsync),
        new Row<GrantShareCommand>(
            [CommandKind.GrantShare], _ => Fields,
            QuotaCommandCodec.Read, QuotaCommandCodec.Write, QuotaCommands.ApplyAsync),
        new Row<InContextCommand>(
            [CommandKind.InContext], wrapped => Math.Max(CommandLevel.Feed, LevelOf(wrapped.Inner)),
            FeedCommandCodec.ReadInContext, FeedCommandCodec.Write, FeedCommands.ApplyAsync),
        new Row<EnableFeedCommand>(
            [CommandKind.EnableFeed], _ => CommandLevel.Feed,
            FeedCommandCodec.ReadEnable, FeedCommandCodec.Write, FeedCommands.ApplyAsync),
        new Row<TrimFeedCommand>(
            [CommandKind.TrimFeed], _ => CommandLevel.Feed,
            FeedCommandCodec.ReadTrim, FeedCommandCodec.Write, FeedCommands.ApplyAsync),
        new Row<SetReaderCommand>(
            [CommandKind.SetReader], _ => CommandLevel.Feed,
            FeedCommandCodec.ReadSetReader, FeedCommandCodec.Write, FeedCommands.ApplyAsync),
        new Row<RecordBlobCommand>(
            [CommandKind.RecordBlob], _ => CommandLevel.Feed,
            FeedCommandCodec.ReadRecordBlob, FeedCommandCodec.Write, FeedCommands.ApplyAsync),
        new Row<SetReplicationCommand>(
            [CommandKind.SetReplication], _ => CommandLevel.Feed,
            FeedCommandCodec.ReadSetReplication, FeedCommandCodec.Write, FeedCommands.ApplyAsync),

        new Row<JoinSiteCommand>(
            [CommandKind.JoinSite], _ => CommandLevel.Sites,
            SiteCommandCodec.Read, SiteCommandCodec.Write, SiteCommands.ApplyAsync),
        new Row<MergeVersionCommand>(
            [CommandKind.MergeVersion], _ => CommandLevel.Sites,
            SiteCommandCodec.Read, SiteCommandCodec.Write, SiteCommands.ApplyAsync),
        new Row<MergeTombstoneCommand>(
            [CommandKind.MergeTombstone], _ => CommandLevel.Sites,
            SiteCommandCodec.Read, SiteCommandCodec.Write, SiteCommands.ApplyAsync),
        new Row<PurgeTombstonesCommand>(
            [CommandKind.PurgeTombstones], _ => CommandLevel.Sites,
            SiteCommandCodec.Read, SiteCommandCodec.Write, SiteCommands.ApplyAsync),
        new Row<LimitClockCommand>(
            [CommandKind.LimitClock], _ => CommandLevel.Clocks,
            SiteCommandCodec.Read, SiteCommandCodec.Write, SiteCommands.ApplyAsync),

        new Row<ImportVersionCommand>(
            [CommandKind.ImportVersion], import => Math.Max(CommandLevel.Imports, Of(import.Version.Fields)),
            ImportCommandCodec.Read, ImportCommandCodec.Write, ImportCommands.ApplyAsync),
        new Row<ReviseImportedCommand>(
            [CommandKind.ReviseImported], _ => CommandLevel.Imports,
            ImportCommandCodec.Read, ImportCommandCodec.Write, ImportCommands.ApplyAsync),
        new Row<MarkKeyCommand>(
            [CommandKind.MarkKey], _ => CommandLevel.Imports,
            ImportCommandCodec.Read, ImportCommandCodec.Write, ImportCommands.ApplyAsync),
        new Row<EndFallbackCommand>(
            [CommandKind.EndFallback], _ => CommandLevel.Imports,
            ImportCommandCodec.Read, ImportCommandCodec.Write, ImportCommands.ApplyAsync),
        new Row<ReplaceContentCommand>(
            [CommandKind.ReplaceContent], _ => Repairs,
            ImportCommandCodec.Read, ImportCommandCodec.Write, ContentCommands.ApplyAsync),
        new Row<RetainCommand>(
            [CommandKind.Retain], retain => Math.Max(CommandLevel.Undo, LevelOf(retain.Inner)),
            TrashCodec.Read, TrashCodec.Write, TrashCommands.ApplyAsync),
        new Row<RetainCommand>(
            [CommandKind.RetainHistory], retain => Math.Max(History, LevelOf(retain.Inner)),
            TrashCodec.Read, TrashCodec.Write, TrashCommands.ApplyAsync),
        new Row<ReturnVersionCommand>(
            [CommandKind.ReturnVersion], _ => History,
            HistoryCodec.Read, HistoryCodec.Write, HistoryCommands.ApplyAsync),
        new Row<InsertOldestCommand>(
            [CommandKind.InsertOldest], _ => History,
            HistoryCodec.Read, HistoryCodec.Write, HistoryCommands.ApplyAsync),
        new Row<SweepTrashCommand>(
            [CommandKind.SweepTrash], _ => CommandLevel.Undo,
            TrashCodec.Read, TrashCodec.Write, TrashCommands.ApplyAsync),
        new Row<EraseTrashCommand>(
            [CommandKind.EraseTrash], _ => CommandLevel.Undo,
            TrashCodec.Read, TrashCodec.Write, TrashCommands.ApplyAsync),
        new Row<ShareTrashCommand>(
            [CommandKind.ShareTrash], _ => CommandLevel.Undo,
            TrashCodec.Read, TrashCodec.Write, TrashCommands.ApplyAsync),
        new Row<ForgetTrashCommand>(
            [CommandKind.ForgetTrash], _ => CommandLevel.Undo,
            TrashCodec.Read, TrashCodec.Write, TrashCommands.ApplyAsync),
    ]);

    private delegate Command? Reader(ref RecordReader reader, CommandKind kind);

    /// <summary>The <see cref="CommandLevel"/> that all replicas must have before the command is submitted.</summary>
    public static int LevelOf(Command command) => RowOf(command).LevelOf(command);

    public static void Write(RecordWriter writer, Command command) => RowOf(command).Write(writer, command);

    /// <summary>Null for an unknown kind or an invalid body.</summary>
    public static Command? Read(ref RecordReader reader, CommandKind kind) =>
        ByKind[(byte)kind]?.Read(ref reader, kind);

    public static ValueTask<CommandOutcome> ApplyAsync(
        ApplyContext context, Command command, CancellationToken token) =>
        RowOf(command).ApplyAsync(context, command, token);

    private static Row RowOf(Command command) => ByKind[(byte)command.Kind]
        ?? throw new ArgumentException($"The command {command.Kind} has no row.", nameof(command));

    private static Row?[] Index(Row[] rows) =>
    [
        .. Enumerable.Range(0, byte.MaxValue + 1)
            .Select(kind => rows.SingleOrDefault(row => row.Kinds.Contains((CommandKind)kind))),
    ];

    private abstract record Row(CommandKind[] Kinds, Reader Read)
    {
        public abstract int LevelOf(Command command);

        public abstract void Write(RecordWriter writer, Command command);

        public abstract ValueTask<CommandOutcome> ApplyAsync(
            ApplyContext context, Command command, CancellationToken token);
    }

    private sealed record Row<T>(
        CommandKind[] Kinds,
        Func<T, int> Level,
        Reader Read,
        Action<RecordWriter, T> Writer,
        Func<ApplyContext, T, CancellationToken, ValueTask<CommandOutcome>> Handler) : Row(Kinds, Read)
        where T : Command
    {
        public override int LevelOf(Command command) => Level((T)command);

        public override void Write(RecordWriter writer, Command command) => Writer(writer, (T)command);

        public override ValueTask<CommandOutcome> ApplyAsync(
            ApplyContext context, Command command, CancellationToken token) => Handler(context, (T)command, token);
    }
}
