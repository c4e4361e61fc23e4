using Ambry.Log;
using Ambry.Metadata.Storage;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// Reads a node log from its beginning and works out the state of every group. Of a log whose beginning was cut the
/// first records may be about entries that are gone; what remains at the end has to be whole.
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

    /// <summary>Of the single member: the newest batch of each shard; 0 for none.</summary>
    public long[] LastBatches { get; }

    public long Records { get; private set; }

    /// <summary>Only a single member has written here. A member of a group leaves records when it cuts, so a log
    /// that was cut to nothing is a single member's too.</summary>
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
