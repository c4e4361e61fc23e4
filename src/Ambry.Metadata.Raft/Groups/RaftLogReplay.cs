using Ambry.Log;
using Ambry.Metadata.Storage;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// Rebuilds the state of every group from the node log. In a truncated log the first records may refer to entries that
/// are gone, but the final state must be complete.
/// </summary>
internal sealed class RaftLogReplay
{
    private readonly IAppendLog _log;
    private bool _hasBatches;
    private bool _hasGroups;

    public RaftLogReplay(IAppendLog log, int shardCount)
    {
        _log = log;
        bool isWhole = log.FirstLsn == 1;
        States = [.. Enumerable.Range(0, shardCount).Select(_ => new RaftLogIndex(isWhole))];
        LastBatches = new long[shardCount];
    }

    public RaftLogIndex[] States { get; }

    /// <summary>The newest single-process batch of each shard; 0 for none.</summary>
    public long[] LastBatches { get; }

    public long Records { get; private set; }

    /// <summary>
    /// Whether only a single-process store has written the log. Raft truncation always leaves records, so a log
    /// truncated to nothing is also single-process.
    /// </summary>
    public bool NeedsMigration => !_hasGroups && (_hasBatches || _log.FirstLsn > 1);

    public async ValueTask RunAsync(CancellationToken token)
    {
        long first = _log.FirstLsn;
        await foreach (var record in _log.ReadFromAsync(first, token))
        {
            Records++;
            Replay(record);
        }

        for (int shard = 0; !NeedsMigration && shard < States.Length; shard++)
        {
            States[shard].RequireWhole(shard, isCut: first > 1);
        }
    }

    private void Replay(LogRecord record)
    {
        switch (record.Header.Kind)
        {
            case NodeLogKind.Batch:
                GroupRecordCodec.Require(!_hasGroups, record, "is of a single member, behind records of groups");
                _hasBatches = true;
                LastBatches[GroupRecordCodec.ReadShard(record, States.Length)] = record.Header.Lsn;
                break;
            case NodeLogKind.Migration:
                GroupRecordCodec.Require(!_hasGroups, record, "takes over what groups have written already");
                Migrate(record);
                break;
            default:
                GroupRecordCodec.Require(
                    _hasGroups || !_hasBatches, record, "is of a group that did not take over from the single member");
                States[GroupRecordCodec.ReadShard(record, States.Length)].Replay(record);
                _hasGroups = true;
                break;
        }
    }

    private void Migrate(LogRecord record)
    {
        var (term, indexes) = GroupRecordCodec.ReadMigration(record, States.Length);
        for (int shard = 0; shard < States.Length; shard++)
        {
            States[shard].Reset(indexes[shard], term, record.Header.Lsn);
            States[shard].SetTerm(term, default, record.Header.Lsn);
        }

        _hasGroups = true;
    }
}
