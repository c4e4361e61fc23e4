using System.Collections.Frozen;
using Ambry.Access;

namespace Ambry.Admin;

/// <summary>
/// The action names of the routes that are not typed operations yet.
/// </summary>
internal static class AdminActions
{
    /// <summary>By method and template.</summary>
    public static readonly FrozenDictionary<string, string> All = new Dictionary<string, string>
    {
        ["GET /health/live"] = "ambry:GetHealth",
        ["GET /health/ready"] = "ambry:GetHealth",
        ["GET /health/read"] = "ambry:GetHealth",
        ["GET /metrics"] = "ambry:GetMetrics",
        ["GET /cluster/map"] = "ambry:GetClusterMap",
        ["PUT /cluster/map"] = "ambry:PutClusterMap",
        ["GET /cluster/status"] = "ambry:GetClusterStatus",
        ["GET /mapping/status"] = "ambry:GetMappingStatus",
        ["POST /mapping/members/{}/add"] = "ambry:AddMappingMember",
        ["POST /mapping/members/{}/remove"] = "ambry:RemoveMappingMember",
        ["POST /mapping/balance"] = "ambry:BalanceMapping",
        ["GET /mapping/backup"] = "ambry:BackUpMapping",
        ["GET /mapping/backups"] = "ambry:ListBackups",
        ["POST /mapping/backups/take"] = "ambry:BackUpMapping",
        ["POST /mapping/backups/find"] = "ambry:FindBackups",
        ["DELETE /mapping/backups/{}"] = "ambry:DeleteBackup",
        ["POST /mapping/verify"] = "ambry:VerifyMapping",
        ["POST /mapping/orphans"] = "ambry:FindOrphans",
        ["POST /mapping/rebuild"] = "ambry:RebuildMapping",
        ["GET /buckets/{}/lifecycle"] = "ambry:GetLifecycleReport",
        ["POST /buckets/{}/lifecycle/dry-run"] = "ambry:TryLifecycle",
        ["GET /kms/keys"] = "ambry:ListKmsKeys",
        ["GET /kms/export"] = "ambry:ExportKmsKeys",
        ["POST /kms/import"] = "ambry:CreateKmsKey",
        ["POST /kms/keys/{}/create"] = "ambry:CreateKmsKey",
        ["POST /kms/keys/{}/rotate"] = "ambry:UpdateKmsKey",
        ["POST /kms/keys/{}/enable"] = "ambry:UpdateKmsKey",
        ["POST /kms/keys/{}/disable"] = "ambry:UpdateKmsKey",
        ["POST /kms/keys/{}/schedule-deletion"] = "ambry:DeleteKmsKey",
        ["POST /kms/keys/{}/cancel-deletion"] = "ambry:UpdateKmsKey",
        ["POST /sessions/revoke"] = "ambry:RevokeSessions",
        ["POST /sessions/revoke-all"] = "ambry:RevokeSessions",
        ["GET /jobs"] = "ambry:ListJobs",
        ["DELETE /jobs/{}"] = "ambry:CancelJob",
        ["GET /credentials"] = "ambry:ListAccessKeys",
        ["POST /credentials"] = "ambry:CreateAccessKey",
        ["POST /credentials/seal"] = "ambry:SealSecrets",
        ["DELETE /credentials/{}"] = "ambry:DeleteAccessKey",
        ["POST /credentials/{}/enable"] = "ambry:UpdateAccessKey",
        ["POST /credentials/{}/disable"] = "ambry:UpdateAccessKey",
        ["GET /users"] = "ambry:ListUsers",
        ["POST /users"] = "ambry:CreateUser",
        ["DELETE /users/{}"] = "ambry:DeleteUser",
        ["POST /buckets/{}/cors/uploads"] = "ambry:PutUploadCors",
        ["GET /access/explain"] = "ambry:ExplainAccess",
        ["POST /access/plan"] = "ambry:PlanAccessFile",
        ["POST /access/apply"] = "ambry:ApplyAccessFile",
        ["GET /usage"] = "ambry:GetUsage",
        ["POST /usage/count"] = "ambry:CountUsage",
        ["POST /buckets/{}/quota"] = "ambry:PutQuota",
        ["DELETE /buckets/{}/quota"] = "ambry:PutQuota",
        ["POST /users/{}/quota"] = "ambry:PutQuota",
        ["DELETE /users/{}/quota"] = "ambry:PutQuota",
        ["POST /compact"] = "ambry:Compact",
        ["GET /disks/check"] = "ambry:CheckDisk",
        ["POST /disks/replace"] = "ambry:ReplaceDisk",
        ["POST /replicas/{}/stop"] = "ambry:SwitchReplica",
        ["POST /replicas/{}/start"] = "ambry:SwitchReplica",
        ["POST /replication/pause"] = "ambry:SwitchReplication",
        ["POST /replication/resume"] = "ambry:SwitchReplication",
        ["GET /requests"] = "ambry:ListRequestSwitches",
        ["POST /requests/{}/{}/disable"] = "ambry:SwitchRequests",
        ["POST /requests/{}/{}/enable"] = "ambry:SwitchRequests",
        ["GET /partitions/{}/blobs"] = "ambry:ListBlobs",
        ["POST /gaps/{}/give-up"] = "ambry:GiveUpBlob",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>A route without a row gets its own action, which requires the highest right.</summary>
    public static string Of(string method, string template)
    {
        string route = $"{method} {template}";
        return All.GetValueOrDefault(route, OperatorAction.Prefix + route);
    }
}
