using System.Collections.Frozen;

namespace Ambry.Access;

/// <summary>The operator actions and the right that each requires. Immutable.</summary>
public static class OperatorActions
{
    /// <summary>The prefix of every action name.</summary>
    public const string Prefix = "ambry:";

    /// <summary>Reads why a process is not ready. The reason names disks and nodes.</summary>
    public const string GetHealthReason = "ambry:GetHealthReason";

    public static readonly FrozenDictionary<string, OperatorRight> All = new Dictionary<string, OperatorRight>
    {
        ["ambry:GetHealth"] = OperatorRight.None,
        ["ambry:GetMetrics"] = OperatorRight.Metrics,
        [GetHealthReason] = OperatorRight.Read,
        ["ambry:ExplainAccess"] = OperatorRight.Read,
        ["ambry:GetClusterMap"] = OperatorRight.Read,
        ["ambry:GetClusterStatus"] = OperatorRight.Read,
        ["ambry:GetLifecycleReport"] = OperatorRight.Read,
        ["ambry:GetMappingStatus"] = OperatorRight.Read,
        ["ambry:GetUsage"] = OperatorRight.Read,
        ["ambry:ListAccessKeys"] = OperatorRight.Read,
        ["ambry:ListBackups"] = OperatorRight.Read,
        ["ambry:ListBlobs"] = OperatorRight.Read,
        ["ambry:ListJobs"] = OperatorRight.Read,
        ["ambry:ListKmsKeys"] = OperatorRight.Read,
        ["ambry:ListRequestSwitches"] = OperatorRight.Read,
        ["ambry:ListUsers"] = OperatorRight.Read,
        ["ambry:AddMappingMember"] = OperatorRight.Operate,
        ["ambry:ApplyAccessFile"] = OperatorRight.Operate,

        // A backup contains the access keys.
        ["ambry:BackUpMapping"] = OperatorRight.Operate,
        ["ambry:BalanceMapping"] = OperatorRight.Operate,
        ["ambry:CancelJob"] = OperatorRight.Operate,

        // Reveals whether a folder exists, anywhere on the node.
        ["ambry:CheckDisk"] = OperatorRight.Operate,
        ["ambry:Compact"] = OperatorRight.Operate,
        ["ambry:CountUsage"] = OperatorRight.Operate,
        ["ambry:CreateAccessKey"] = OperatorRight.Operate,
        ["ambry:CreateKmsKey"] = OperatorRight.Operate,
        ["ambry:CreateUser"] = OperatorRight.Operate,
        ["ambry:DeleteAccessKey"] = OperatorRight.Operate,
        ["ambry:DeleteBackup"] = OperatorRight.Operate,
        ["ambry:DeleteKmsKey"] = OperatorRight.Operate,
        ["ambry:DeleteUser"] = OperatorRight.Operate,
        ["ambry:ExportKmsKeys"] = OperatorRight.Operate,
        ["ambry:FindBackups"] = OperatorRight.Operate,
        ["ambry:FindOrphans"] = OperatorRight.Operate,
        ["ambry:GiveUpBlob"] = OperatorRight.Operate,

        // A plan reveals whether a guessed secret is right.
        ["ambry:PlanAccessFile"] = OperatorRight.Operate,
        ["ambry:PutClusterMap"] = OperatorRight.Operate,
        ["ambry:PutQuota"] = OperatorRight.Operate,
        ["ambry:PutUploadCors"] = OperatorRight.Operate,
        ["ambry:RebuildMapping"] = OperatorRight.Operate,
        ["ambry:RemoveMappingMember"] = OperatorRight.Operate,
        ["ambry:ReplaceDisk"] = OperatorRight.Operate,
        ["ambry:RevokeSessions"] = OperatorRight.Operate,
        ["ambry:SealSecrets"] = OperatorRight.Operate,
        ["ambry:SwitchReplica"] = OperatorRight.Operate,
        ["ambry:SwitchReplication"] = OperatorRight.Operate,
        ["ambry:SwitchRequests"] = OperatorRight.Operate,
        ["ambry:TryLifecycle"] = OperatorRight.Operate,
        ["ambry:UpdateAccessKey"] = OperatorRight.Operate,
        ["ambry:UpdateKmsKey"] = OperatorRight.Operate,
        ["ambry:VerifyMapping"] = OperatorRight.Operate,
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>An action missing from the table requires the highest right.</summary>
    public static OperatorRight RightFor(string action) => All.GetValueOrDefault(action, OperatorRight.Operate);
}
