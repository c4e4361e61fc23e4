using Ambry.Access;

namespace Ambry.WebConsole.Sessions;

/// <summary>
/// Records in memory, by name. A full table drops one of the account and identity that have the most, so that nobody
/// can sign the others out. Thread safe under <c>_gate</c>.
/// </summary>
internal sealed class RecordTable(int countMax)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, SealedRecord> _records = [];

    /// <summary>Removes records until one more fits, and returns their names.</summary>
    public static List<string> MakeRoom(Dictionary<string, SealedRecord> records, int countMax)
    {
        List<string> names = [];
        while (records.Count >= countMax)
        {
            names.Add(records
                .GroupBy(pair => pair.Value.Account).MaxBy(same => same.Count())!
                .GroupBy(pair => pair.Value.Owner).MaxBy(same => (same.Count(), !same.Key.IsRoot))!
                .GroupBy(pair => pair.Value.AccessKey).MaxBy(same => same.Count())!
                .MinBy(pair => pair.Value.ExpiresAt).Key);
            records.Remove(names[^1]);
        }

        return names;
    }

    public void Add(string name, SealedRecord record, DateTimeOffset now)
    {
        lock (_gate)
        {
            if (!_records.ContainsKey(name) && CountAt(now) >= countMax)
            {
                MakeRoom(_records, countMax);
            }

            _records[name] = record;
        }
    }

    public SealedRecord? Find(string name)
    {
        lock (_gate)
        {
            return _records.GetValueOrDefault(name);
        }
    }

    public bool TryRemove(string name)
    {
        lock (_gate)
        {
            return _records.Remove(name);
        }
    }

    /// <summary>Also drops the expired records.</summary>
    public int CountAt(DateTimeOffset now, CallerId? owner = null)
    {
        lock (_gate)
        {
            foreach ((string name, _) in _records.Where(pair => pair.Value.ExpiresAt <= now))
            {
                _records.Remove(name);
            }

            return _records.Values.Count(record => owner is null || record.Owner == owner);
        }
    }
}
