using Ambry.Admin.Api;
using Ambry.Protocol;
using Ambry.Server;

namespace Ambry.Admin.Handlers;

internal static class StorageHandlers
{
    public static readonly AdminHandler Compact = AdminHandler.Of(StorageApi.Compact, async (call, _) =>
    {
        try
        {
            return call.Process is { Readiness.Reason: null, Opened: { } node }
                && await node.TryCompactAsync(call.Token) is { } round
                ? ToReport(round)
                : AdminError.Conflict("not now: a round is running, or the node is not ready");
        }
        catch (OperationCanceledException) when (!call.Token.IsCancellationRequested)
        {
            return AdminError.Unavailable("stopping");
        }
    });

    /// <summary>A relative path is a folder of the process and is created when missing.</summary>
    public static readonly AdminHandler CheckDisk = AdminHandler.Immediate(StorageApi.CheckDisk, (call, request) =>
    {
        _ = StorageOf(call);
        return request.Path.Length == 0 ? AdminError.Invalid("which one? ?path=PATH")
            : !Path.IsPathRooted(request.Path) || Directory.Exists(request.Path) ? new TextLine("there")
            : AdminError.Conflict($"{request.Path} is no folder on this node: mount the disk first");
    });

    public static readonly AdminHandler ReplaceDisk = AdminHandler.Of(StorageApi.ReplaceDisk, async (call, request) =>
    {
        (StorageNode storage, string path) = (StorageOf(call), request.Path);
        try
        {
            DiskReplacement outcome = await storage.ReplaceDiskAsync(path, call.Token);
            await call.Process.Node.Fence.AdvanceAsync();
            return outcome switch
            {
                DiskReplacement.Replaced => new TextLine($"the disk at {path} is in service"),
                DiskReplacement.UnknownPath => AdminError.NotFound(
                    $"this node has replicas only at {string.Join(", ", storage.Disks.Select(d => d.MountPath))}"),
                DiskReplacement.NotFailed => AdminError.Conflict($"the disk at {path} has not failed"),
                DiskReplacement.NotMounted =>
                    AdminError.Conflict($"nothing is mounted at {path}: mount the new disk first"),
                _ => AdminError.Conflict($"the old disk at {path} has pending calls: restart this node first"),
            };
        }
        catch (IOException fault)
        {
            return AdminError.Conflict(fault.Message);
        }
    });

    public static StorageNode StorageOf(AdminContext call) => call.Process.Node.Storage
        ?? throw new AdminException(
            AdminError.NotFound("no data node here: it is starting, or this process has another role"));

    private static CompactionReport ToReport(CompactionRound round) => new(
        round.Cycles,
        round.Failed,
        round.BytesCopied,
        round.BytesFreed,
        [
            .. round.Stores.Select(s => new PartitionCompaction(
                s.Partition.Value, s.Error.ToStoreLabel(), s.Cycles, s.BytesCopied, s.BytesFreed, s.UsedBytes)),
        ]);
}
