using Ambry.Metadata.Commands;
using Ambry.Metadata.Importing;
using Ambry.Metadata.Sites;
using Ambry.Metadata.Undo;

namespace Ambry.Metadata.Feed;

/// <summary>The commands that make records. Replicas must agree on them, so a change needs a new level. Pure.</summary>
internal static class RecordedCommands
{
    private static readonly string[] SettingPrefixes =
        ["account/", "credential/", "iam/head/", "kms/", "public-access-block/", "user/"];

    public static bool IsRecorded(string setting) =>
        Array.Exists(SettingPrefixes, prefix => setting.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>The cause that the command itself shows; null if it makes no record.</summary>
    public static ChangeCause? CauseOf(Command command) => command switch
    {
        CommitObjectCommand commit => commit.Version.Blob.OwningKey is null ? ChangeCause.Put : ChangeCause.Copy,
        DeleteObjectCommand or DeleteVersionCommand => ChangeCause.Delete,
        CompleteUploadCommand => ChangeCause.CompleteUpload,
        SetTagsCommand set => set.Tags.Count > 0 ? ChangeCause.PutTags : ChangeCause.DeleteTags,
        SetFieldCommand set => set.Field.Number == VersionFields.Access ? ChangeCause.PutAcl : ChangeCause.Other,
        SetLockCommand set => set.Change.LegalHold is null ? ChangeCause.PutRetention : ChangeCause.PutLegalHold,
        ExchangeCommand { Kind: CommandKind.ExtendVersion } or SupersedeCommand { KeepsTags: true } =>
            ChangeCause.Append,
        ExchangeCommand or SupersedeCommand => ChangeCause.Rename,
        ExpireCommand => ChangeCause.Lifecycle,
        ImportVersionCommand or ReviseImportedCommand => ChangeCause.Import,
        MergeVersionCommand or MergeTombstoneCommand => ChangeCause.Site,
        CreateBucketCommand => ChangeCause.Put,
        SetBucketSettingCommand or ReturnVersionCommand or InsertOldestCommand => ChangeCause.Other,
        EndDeletionCommand { Kind: CommandKind.RemoveDeleted } => ChangeCause.Delete,
        PutSettingCommand put when IsRecorded(put.Name) => ChangeCause.Put,
        DeleteSettingCommand delete when IsRecorded(delete.Name) => ChangeCause.Delete,
        _ => null,
    };
}
