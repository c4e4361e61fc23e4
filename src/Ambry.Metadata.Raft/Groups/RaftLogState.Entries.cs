using Ambry.Log;
using Ambry.Metadata.Storage.Snapshots;
using DotNext.IO;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Ambry.Metadata.Raft.Groups;

/// <content>Appends on leaders and followers, and reads for replication.</content>
internal sealed partial class RaftLogState
{
    /// <summary>Appends an entry on the leader.</summary>
    async ValueTask<long> IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, CancellationToken token)
    {
        byte[] payload = await entry.ToByteArrayAsync(null, token).ConfigureAwait(false);
        var proposal = entry as RaftProposal;
        if (entry.IsConfiguration)
        {
            await _host.PromoteAddedAsync(payload, token).ConfigureAwait(false);
        }

        try
        {
            return await ChangeAsync(() => LeadAsync(entry, payload, proposal), token).ConfigureAwait(false);
        }
        catch (LogFullException) when (proposal is null && !entry.IsConfiguration)
        {
            IsStuck = true;
            throw;
        }
    }

    /// <summary>Appends entries on a follower. The library has checked that the logs match before them.</summary>
    async ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(
        ILogEntryProducer<TEntry> entries, long startIndex, bool skipCommitted, CancellationToken token)
    {
        var incoming = new List<RaftLogEntry>((int)Math.Min(entries.RemainingCount, 1024));
        long index = startIndex;
        while (await entries.MoveNextAsync().ConfigureAwait(false))
        {
            var entry = entries.Current;
            byte[] payload = await entry.ToByteArrayAsync(null, token).ConfigureAwait(false);
            incoming.Add(new RaftLogEntry(index++, entry.Term, KindOf(entry, payload), payload));
        }

        await ChangeAsync(() => FollowAsync(startIndex, incoming, skipCommitted), token).ConfigureAwait(false);
    }

    /// <summary>Appends at a given index. Only snapshots use this overload.</summary>
    async ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(
        TEntry entry, long startIndex, CancellationToken token)
    {
        byte[] payload = await entry.ToByteArrayAsync(null, token).ConfigureAwait(false);
        if (entry.IsSnapshot)
        {
            await ChangeAsync(() => InstallAsync(payload, token), token).ConfigureAwait(false);
            return;
        }

        var single = new RaftLogEntry(startIndex, entry.Term, KindOf(entry, payload), payload);
        await ChangeAsync(() => FollowAsync(startIndex, [single], skipCommitted: false), token).ConfigureAwait(false);
    }

    ValueTask<TResult> IAuditTrail<IRaftLogEntry>.ReadAsync<TResult>(
        ILogEntryConsumer<IRaftLogEntry, TResult> reader, long startIndex, long endIndex, CancellationToken token) =>
        DotNextInternals.IsReplication<TResult>()
            ? FollowerRound.RunAsync(this, _host, reader, startIndex, endIndex, token)
            : ReadAsync(reader, startIndex, endIndex, token);

    ValueTask<TResult> IAuditTrail.ReadAsync<TResult>(
        ILogEntryConsumer<ILogEntry, TResult> reader, long startIndex, long endIndex, CancellationToken token) =>
        ReadAsync(reader, startIndex, endIndex, token);

    internal new async ValueTask<TResult> ReadAsync<TResult>(
        ILogEntryConsumer<IRaftLogEntry, TResult> reader, long startIndex, long endIndex, CancellationToken token)
    {
        if (endIndex < startIndex)
        {
            return await SendAsync(reader, [], token).ConfigureAwait(false);
        }

        ArgumentOutOfRangeException.ThrowIfGreaterThan(endIndex, LastEntryIndex);
        if (reader.LogEntryMetadataOnly && startIndex == endIndex && _log.TermAt(startIndex) is { } term)
        {
            RaftLogItem[] item = [new RaftLogItem(term, RaftLogKinds.Nothing, isSnapshot: false, default)];
            return await reader.ReadAsync<RaftLogItem, RaftLogItem[]>(item, null, token).ConfigureAwait(false);
        }

        if (startIndex > _log.BaseIndex
            && await FindAsync(startIndex, endIndex, token).ConfigureAwait(false) is { } found)
        {
            var answer = await SendAsync(reader, found, token).ConfigureAwait(false);
            if (found.Length > endIndex - startIndex)
            {
                return answer;
            }

            _host.OnFollowerBehind();
            return DotNextInternals.ExcludeFromCommit(answer);
        }

        return await ReadReferenceAsync(reader, token).ConfigureAwait(false);
    }

    /// <summary>Sends zero or more entries as a heartbeat. A follower that accepts them confirms this leader.</summary>
    private async ValueTask<TResult> SendAsync<TResult>(
        ILogEntryConsumer<IRaftLogEntry, TResult> reader, RaftLogItem[] items, CancellationToken token)
    {
        var heartbeat = Heartbeat.Begin(LedTerm, _host.Now);
        var answer = await reader.ReadAsync<RaftLogItem, RaftLogItem[]>(items, null, token).ConfigureAwait(false);
        if (DotNextInternals.IsAccepted(answer))
        {
            _host.OnConfirmed(heartbeat);
        }

        return answer;
    }

    private static byte KindOf<TEntry>(TEntry entry, byte[] payload)
        where TEntry : IRaftLogEntry =>
        entry.IsSnapshot
            ? throw new InvalidOperationException("A snapshot is no entry of the log.")
            : entry.IsConfiguration
                ? RaftLogKinds.Configuration
                : payload.Length == 0 ? RaftLogKinds.Nothing : RaftLogKinds.Batch;

    private async ValueTask<long> LeadAsync<TEntry>(TEntry entry, byte[] payload, RaftProposal? proposal)
        where TEntry : IRaftLogEntry
    {
        // Leadership may have ended since the library checked. An entry of an old term after those of a newer leader
        // would make this log look older than it is.
        if (entry.Term != _log.Term)
        {
            throw new InvalidOperationException($"Term {entry.Term} is over: this is term {_log.Term}.");
        }

        // The library learns of a newer leader's term before it stops leading.
        if (entry.Term == _othersTerm)
        {
            throw new InvalidOperationException($"Term {entry.Term} is another member's.");
        }

        long index = _lastIndex + 1;
        proposal?.MayBeAppended = true;
        try
        {
            RaftLogEntry[] appended = [new(index, entry.Term, KindOf(entry, payload), payload)];
            await _log.AppendAsync(index, appended, CancellationToken.None).ConfigureAwait(false);
            NoteConfigurations(index, appended);
        }
        catch (LogFullException)
        {
            proposal?.MayBeAppended = false;
            throw;
        }

        if (_ledTerm != entry.Term)
        {
            Volatile.Write(ref _ledFrom, index);
            Volatile.Write(ref _ledTerm, entry.Term);
        }

        IsStuck = false;
        Volatile.Write(ref _agreedIndex, long.MaxValue);
        Volatile.Write(ref _lastIndex, index);
        return index;
    }

    private async ValueTask<long> FollowAsync(long startIndex, List<RaftLogEntry> incoming, bool skipCommitted)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(startIndex, _lastIndex + 1);
        _isInstallUnheard = false;
        IsStuck = false;
        Volatile.Write(ref _leaderSeenAt, _host.Time.GetTimestamp());
        int skip = 0;
        while (skip < incoming.Count && IsKnown(incoming[skip]))
        {
            skip++;
        }

        if (skip < incoming.Count)
        {
            long from = incoming[skip].Index;
            if (from <= _committed.Value)
            {
                throw new InvalidOperationException(
                    skipCommitted
                        ? $"Entry {from} is committed and another one was sent in its place."
                        : $"Entry {from} is committed.");
            }

            if (_host.IsFrozen && incoming.Skip(skip).Any(entry => entry.Kind == RaftLogKinds.Batch))
            {
                // The leader may have restarted, or missed the restore's request.
                throw new InvalidOperationException("A restore has stopped all changes.");
            }

            while (skip < incoming.Count)
            {
                var part = incoming.GetRange(skip, CountOfPart(incoming, skip));
                await _log.AppendAsync(part[0].Index, part, CancellationToken.None).ConfigureAwait(false);
                NoteConfigurations(part[0].Index, part);
                Volatile.Write(ref _lastIndex, part[^1].Index);
                await SeeConfigurationAsync(part[0].Index).ConfigureAwait(false);
                skip += part.Count;
            }
        }

        // The request was not full, so the leader had no more entries.
        _isWhole = incoming.Count < ReplicateEntriesMax
            && incoming.Sum(entry => (long)entry.Payload.Length) <= ReplicateBytesMax / 4;
        Volatile.Write(ref _agreedIndex, startIndex + incoming.Count - 1);
        return _agreedIndex;
    }

    /// <summary>A leader may send more than this member's log takes at once.</summary>
    private int CountOfPart(List<RaftLogEntry> incoming, int from)
    {
        int room = Math.Min(AppendBytesMax, _log.AppendBytesMax) - SizeOf(from);
        int count = 1;
        while (from + count < incoming.Count && SizeOf(from + count) <= room)
        {
            room -= SizeOf(from + count++);
        }

        return count;

        int SizeOf(int at) => GroupRecordCodec.SlotBytes + incoming[at].Payload.Length;
    }

    private bool IsKnown(RaftLogEntry entry) =>
        entry.Index <= _log.BaseIndex || (entry.Index <= _lastIndex && _log.TermAt(entry.Index) == entry.Term);

    private async ValueTask<long> InstallAsync(ReadOnlyMemory<byte> reference, CancellationToken token)
    {
        if (_isInstallUnheard)
        {
            // The leader timed out on the last install. It will continue from there or offer another snapshot.
            _isInstallUnheard = false;
            return _lastIndex;
        }

        if (!await _host.TryInstallAsync(reference, AdoptAsync, token).ConfigureAwait(false))
        {
            throw new SnapshotNotStagedException();
        }

        _isInstallUnheard = true;
        return _lastIndex;
    }

    /// <summary>The apply loop is paused. It would read entries that the snapshot has replaced.</summary>
    private async ValueTask AdoptAsync(InstalledSnapshot installed)
    {
        await BeginBehindAsync(installed).ConfigureAwait(false);
        _committed.Advance(installed.Index);
        _applied.Advance(installed.Index);
    }

    private async ValueTask BeginBehindAsync(InstalledSnapshot installed)
    {
        await _log.ResetAsync(installed.Index, installed.Term, CancellationToken.None).ConfigureAwait(false);
        NoteConfigurations(0, []);
        await SeeConfigurationAsync(0).ConfigureAwait(false);
        _isWhole = false;
        Volatile.Write(ref _lastIndex, installed.Index);
        Volatile.Write(ref _agreedIndex, installed.Index);
    }

    /// <summary>Tracks uncommitted membership changes, dropping those truncated from the index on.</summary>
    private void NoteConfigurations(long from, IReadOnlyList<RaftLogEntry> appended)
    {
        _scanTo = Math.Min(_scanTo, from - 1);
        _configurations.RemoveAll(entry => entry.Index >= from);
        _configurations.AddRange(appended.Where(entry => entry.Kind == RaftLogKinds.Configuration));
    }

    /// <summary>
    /// Otherwise a member that missed the commit would not vote for the newest member, and the group might elect no
    /// leader.
    /// </summary>
    private async ValueTask SeeConfigurationAsync(long from)
    {
        if (_configurations.Count > 0 && _configurations[^1] is var newest && newest.Index >= from)
        {
            _seenIndex = newest.Index;
            await _host.SeeConfigurationAsync(newest.Index, newest.Payload).ConfigureAwait(false);
        }
        else if (_seenIndex >= from)
        {
            _seenIndex = 0;
            await _host.SeeConfigurationAsync(from, null).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Applies the newest membership among the newly committed entries. Entries from before the log was opened must be
    /// scanned.
    /// </summary>
    private async ValueTask TakeConfigurationAsync(long from, long to)
    {
        RaftLogEntry? newest = null;
        for (long index = from; index <= Math.Min(to, _scanTo);)
        {
            var entries = await _log.ReadAsync(
                index, Math.Min(to, _scanTo), ReplicateBytesMax, CancellationToken.None).ConfigureAwait(false);
            newest = entries.Cast<RaftLogEntry?>().LastOrDefault(e => e?.Kind == RaftLogKinds.Configuration, newest);
            index += entries.Count;
        }

        newest = _configurations.Cast<RaftLogEntry?>().LastOrDefault(entry => entry?.Index <= to, newest);
        if (newest is { } found)
        {
            try
            {
                await _host.TakeConfigurationAsync(found.Index, found.Payload).ConfigureAwait(false);
            }
            catch (LogFullException) when (LedTerm is not null)
            {
                IsCommitStuck = true;
                throw;
            }
        }

        _configurations.RemoveAll(entry => entry.Index <= to);
    }

    /// <summary>Reads the entries for one request; null if the log was compacted meanwhile.</summary>
    private async ValueTask<RaftLogItem[]?> FindAsync(long startIndex, long endIndex, CancellationToken token)
    {
        try
        {
            long to = Math.Min(endIndex, startIndex + ReplicateEntriesMax - 1);
            var entries = await _log.ReadAsync(startIndex, to, ReplicateBytesMax, token).ConfigureAwait(false);
            return entries.Count == 0
                ? null
                : [.. entries.Select(e => new RaftLogItem(e.Term, e.Kind, isSnapshot: false, e.Payload))];
        }
        catch (ArgumentOutOfRangeException) when (startIndex <= _log.BaseIndex)
        {
            return null;
        }
    }

    private async ValueTask<TResult> ReadReferenceAsync<TResult>(
        ILogEntryConsumer<IRaftLogEntry, TResult> reader, CancellationToken token)
    {
        var reference = _host.MakeReference();
        byte[] payload = SnapshotReferenceCodec.Encode(reference);
        RaftLogItem[] items = [new RaftLogItem(reference.Term, RaftLogKinds.Nothing, isSnapshot: true, payload)];
        var answer = await reader.ReadAsync<RaftLogItem, RaftLogItem[]>(items, reference.Index, token)
            .ConfigureAwait(false);
        return DotNextInternals.CorrectSnapshotAnswer(answer, _log.Term);
    }
}

/// <summary>The leader's snapshot is still being fetched; the leader retries.</summary>
internal sealed class SnapshotNotStagedException() : Exception("The shard's state is still being fetched.");
