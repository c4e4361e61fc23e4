using Ambry.Log;
using Ambry.Metadata.Raft.Groups;
using Shouldly;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>
/// What one group's log must hold: what was answered, and at most one change whose outcome is not known. Keeps every
/// entry since the last reset. One user at a time.
/// </summary>
internal sealed class RaftLogModel(int shard, Random random)
{
    private GroupFacts _facts = new(0, [], 0, 0, 0, []);
    private GroupFacts? _maybe;

    public int Shard => shard;

    public GroupFacts Facts => _facts;

    public static RaftLogEntry Entry(long index, long term, params byte[] payload) => new(index, term, 0, payload);

    public void Begin(GroupFacts facts) => _facts = facts;

    /// <summary>One random change; false when the log has failed and its outcome is open.</summary>
    public async Task<bool> ChangeAsync(IRaftLog log)
    {
        int choice = random.Next(100);
        if (choice < 12)
        {
            long term = _facts.Term + random.Next(3);
            byte[] vote = new byte[random.Next(3) * 20];
            random.NextBytes(vote);
            return await TryAsync(
                _facts with { Term = term, Vote = vote }, () => log.SetTermAsync(term, vote, default));
        }

        if (choice < 14)
        {
            (long index, long term) = (_facts.Last + random.Next(100), _facts.LastTerm + random.Next(2));
            var reset = new GroupFacts(_facts.Term, _facts.Vote, index, term, index, []);
            return await TryAsync(reset, () => log.ResetAsync(index, term, default));
        }

        if (choice < 24)
        {
            _facts = _facts with { Releasable = random.NextInt64(_facts.Releasable, _facts.Last + 1) };
            return await TryAsync(_facts, () => log.TruncateToAsync(_facts.Releasable, default));
        }

        var entries = NextEntries();
        long start = entries[0].Index;
        var after = _facts with { Entries = [.. _facts.Entries.Take((int)(start - _facts.Floor - 1)), .. entries] };
        return await TryAsync(after, () => log.AppendAsync(start, entries, default));
    }

    /// <summary>After a new opening: it is as was answered, or as the open change would have it.</summary>
    public async Task ShouldBeAsync(IRaftLog log)
    {
        if (_maybe is { } maybe)
        {
            _maybe = null;
            if (FirstDifference(log, _facts) is { } difference)
            {
                var other = FirstDifference(log, maybe);
                other.ShouldBeNull($"shard {shard}: {difference}");
                _facts = maybe;
            }
        }

        FirstDifference(log, _facts).ShouldBeNull($"shard {shard}");
        await ReadsBackAsync(log);
        // What was let go of is forgotten with the process.
        _facts = _facts with { Releasable = log.BaseIndex };
    }

    public async Task ReadsBackAsync(IRaftLog log)
    {
        for (long from = log.BaseIndex + 1; from <= _facts.Last;)
        {
            int bytesMax = random.Next(8000);
            long to = Math.Min(_facts.Last, from + random.Next(40));
            IReadOnlyList<RaftLogEntry> read;
            try
            {
                read = await log.ReadAsync(from, to, bytesMax, default);
            }
            catch (ArgumentOutOfRangeException) when (from <= Math.Min(log.BaseIndex, _facts.Releasable))
            {
                // Another group had the log cut meanwhile.
                from = log.BaseIndex + 1;
                continue;
            }

            read.Count.ShouldBeGreaterThan(0);
            (read.Count == 1 || read.Sum(entry => entry.Payload.Length) <= bytesMax).ShouldBeTrue();
            foreach (var entry in read)
            {
                Same(entry, _facts.At(from)).ShouldBeTrue($"shard {shard}, index {from}");
                from++;
            }
        }
    }

    private static bool Same(RaftLogEntry one, RaftLogEntry other) =>
        (one.Index, one.Term, one.Kind) == (other.Index, other.Term, other.Kind)
        && one.Payload.Span.SequenceEqual(other.Payload.Span);

    private static string? FirstDifference(IRaftLog log, GroupFacts facts)
    {
        if (log.Term != facts.Term || !log.Vote.Span.SequenceEqual(facts.Vote))
        {
            return $"term {log.Term} with a vote of {log.Vote.Length} instead of {facts.Term}";
        }

        if (log.LastIndex != facts.Last || log.BaseIndex < facts.Floor || log.BaseIndex > facts.Releasable)
        {
            return $"from {log.BaseIndex} to {log.LastIndex}, not {facts.Floor}, {facts.Releasable} to {facts.Last}";
        }

        for (long index = log.BaseIndex; index <= facts.Last; index++)
        {
            if (log.TermAt(index) != facts.TermAt(index))
            {
                return $"term {log.TermAt(index)} at {index} instead of {facts.TermAt(index)}";
            }
        }

        return log.TermAt(log.BaseIndex) == log.BaseTerm
            && log.TermAt(log.BaseIndex - 1) is null
            && log.TermAt(facts.Last + 1) is null
            ? null
            : "more entries than there are";
    }

    private List<RaftLogEntry> NextEntries()
    {
        long start = random.Next(4) == 0 ? random.NextInt64(_facts.Releasable, _facts.Last + 1) + 1 : _facts.Last + 1;
        long term = Math.Max(_facts.TermAt(start - 1), _facts.LastTerm + (start <= _facts.Last ? 1 : 0));
        term += random.Next(5) == 0 ? 1 : 0;
        var entries = new List<RaftLogEntry>();
        for (int left = random.Next(12); left >= 0; left--)
        {
            byte[] payload = new byte[random.Next(12) == 0 ? random.Next(4000) : random.Next(300)];
            random.NextBytes(payload);
            entries.Add(new RaftLogEntry(start + entries.Count, term, (byte)random.Next(3), payload));
        }

        return entries;
    }

    private async Task<bool> TryAsync(GroupFacts after, Func<ValueTask> change)
    {
        try
        {
            await change();
            _facts = after;
            return true;
        }
        catch (LogFullException)
        {
            // Nothing has changed.
            return true;
        }
        catch (Exception failure) when (failure is IOException or ObjectDisposedException)
        {
            _maybe = after;
            return false;
        }
    }
}

/// <param name="Floor">The base of the last reset; entries follow it one by one.</param>
/// <param name="Releasable">The base may be up to here.</param>
internal sealed record GroupFacts(
    long Term, byte[] Vote, long Floor, long FloorTerm, long Releasable, IReadOnlyList<RaftLogEntry> Entries)
{
    public long Last => Floor + Entries.Count;

    public long LastTerm => TermAt(Last);

    public RaftLogEntry At(long index) => Entries[(int)(index - Floor - 1)];

    public long TermAt(long index) => index == Floor ? FloorTerm : At(index).Term;
}
