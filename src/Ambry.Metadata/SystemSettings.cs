using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata;

/// <summary>System settings, backed by the system shard and its change journal. Thread safe.</summary>
/// <param name="gate">Null for a single-process store.</param>
/// <param name="confirmJournal">Returns how much longer the journal counts as current.</param>
internal sealed class SystemSettings(
    IShard system,
    SystemChanges changes,
    ICommandGate? gate,
    FeedSwitch feed,
    Func<CancellationToken, ValueTask<TimeSpan>> confirmJournal) : ISystemSettings
{
    private const int ListPage = 256;

    // A lower bound of the recorded command level.
    private volatile int _level = CommandLevel.First;

    public FeedSwitch Feed => feed;

    public async ValueTask<Setting?> FindAsync(string name, CancellationToken token)
    {
        if (!IsName(name))
        {
            return null;
        }

        var page = Require(await system.ReadAsync(new GetQuery(null, StateKeys.Setting(name)), token));
        return page.Rows.Count > 0 ? StoredValues.Setting(name, page.Rows[0].Value!.Value) : null;
    }

    public async ValueTask<SettingResult> PutAsync(
        string name, ReadOnlyMemory<byte> value, ulong? expectedVersion, CancellationToken token)
    {
        if (!IsName(name) || value.Length > ISystemSettings.MaxValueBytes)
        {
            return new SettingResult(MetadataError.TooLarge, 0);
        }

        var result = await SubmitAsync(new PutSettingCommand(name, value, expectedVersion), token);
        return result.Error == MetadataError.TooLarge
            && await RaiseLevelAsync(CommandLevel.ManySettings, token) == MetadataError.None
            ? await SubmitAsync(
                new PutSettingCommand(name, value, expectedVersion, CommandKind.PutSettingOfMany), token)
            : result;
    }

    public async ValueTask<SettingResult> DeleteAsync(string name, ulong? expectedVersion, CancellationToken token) =>
        IsName(name)
            ? await SubmitAsync(new DeleteSettingCommand(name, expectedVersion), token)
            : new SettingResult(MetadataError.TooLarge, 0);

    public async ValueTask<IReadOnlyList<Setting>> ListAsync(string prefix, CancellationToken token)
    {
        var settings = new List<Setting>();
        await foreach (Setting setting in ScanAsync(prefix, token))
        {
            settings.Add(setting);
        }

        return settings;
    }

    public async IAsyncEnumerable<Setting> ScanAsync(string prefix, [EnumeratorCancellation] CancellationToken token)
    {
        byte[] begin = StateKeys.Setting(prefix);
        byte[] end = StateKeys.Successor(begin)!;
        ReadOnlyMemory<byte> from = begin;
        while (true)
        {
            var page = Require(await system.ReadAsync(new ScanQuery(null, from, end, ListPage), token));
            foreach (var row in page.Rows)
            {
                yield return StoredValues.Setting(StateKeys.SettingName(row.Key.Span), row.Value!.Value);
            }

            if (!page.IsTruncated || page.Rows.Count == 0)
            {
                yield break;
            }

            from = (byte[])[.. page.Rows[^1].Key.Span, 0];
        }
    }

    public async ValueTask<SettingChanges> WaitForChangeAsync(ulong since, CancellationToken token)
    {
        while (true)
        {
            var page = await changes.WaitAsync(since, token);
            if (!page.IsComplete || page.Settings.Count > 0)
            {
                return ToChanges(page);
            }

            since = page.Position;
        }
    }

    public async ValueTask<(SettingChanges Changes, TimeSpan ValidFor)> ReadChangesAsync(
        ulong since, CancellationToken token)
    {
        // The journal is read second, so it has at least the changes that the confirmation covers.
        var validFor = await confirmJournal(token);
        return (ToChanges(changes.Read(since)), validFor);
    }

    /// <summary>Whether <see cref="RaiseLevelAsync"/> would succeed at once.</summary>
    public bool HasRaised(int level) => _level >= level;

    /// <summary>
    /// Permanently allows the commands of a level. Returns NotUpgraded if a replica lacks it or does not respond.
    /// </summary>
    public async ValueTask<MetadataError> RaiseLevelAsync(int level, CancellationToken token)
    {
        // The second attempt finds the level that a concurrent caller has recorded.
        for (int attempt = 0; attempt < 2 && _level < level; attempt++)
        {
            var error = await RecordLevelAsync(level, token);
            if (error == MetadataError.None)
            {
                _level = level;
            }
            else if (error != MetadataError.PreconditionFailed)
            {
                // Unavailable would mean that the caller's command may have been applied.
                return error == MetadataError.Unavailable ? MetadataError.NoLeader : error;
            }
        }

        return _level < level ? MetadataError.NotUpgraded : MetadataError.None;
    }

    private async ValueTask<MetadataError> RecordLevelAsync(int level, CancellationToken token)
    {
        const string Name = CommandLevel.SettingName;
        var page = await system.ReadAsync(new GetQuery(null, StateKeys.Setting(Name)), token);
        if (page.Error != MetadataError.None || CommandLevel.OfStored(page.FirstValue) >= level)
        {
            return page.Error;
        }

        if (gate is not null && !await gate.IsKnownToAllAsync(level, token))
        {
            return MetadataError.NotUpgraded;
        }

        ulong expected = page.FirstValue is { } stored ? StoredValues.Setting(Name, stored).Version : 0;
        byte[] value = Encoding.UTF8.GetBytes(level.ToString(CultureInfo.InvariantCulture));
        var raise = new PutSettingCommand(Name, value, expected, CommandKind.PutSettingOfMany);
        return (await SubmitAsync(raise, token)).Error;
    }

    private static SettingChanges ToChanges(SystemChangePage page) =>
        new(page.Position, page.IsComplete ? [.. page.Settings.Select(setting => setting.Name)] : null);

    private static bool IsName(string name) =>
        Encoding.UTF8.GetByteCount(name) is > 0 and <= ISystemSettings.MaxNameBytes;

    private static ShardPage Require(ShardPage page) => page.Error == MetadataError.None
        ? page
        : throw new IOException($"The metadata store cannot answer: {page.Error}.");

    private async ValueTask<SettingResult> SubmitAsync(Command command, CancellationToken token)
    {
        var outcome = await system.SubmitAsync(CommandCodec.Encode(feed.WrapIfOn(command)), token);
        return new SettingResult(outcome.Error, outcome.Number);
    }
}
