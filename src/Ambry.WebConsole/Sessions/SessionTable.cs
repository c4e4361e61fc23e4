using Ambry.Access;

namespace Ambry.WebConsole.Sessions;

/// <summary>
/// The sessions of this process, by the digests of their cookies. A full table drops a session of the account and
/// identity that have the most, so that nobody can sign the others out. Thread safe under <c>_gate</c>.
/// </summary>
internal sealed class SessionTable
{
    public const int SessionsMax = 1_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, ConsoleSession> _sessions = [];

    /// <summary>Returns the cookie's value.</summary>
    public string Add(ConsoleSession session, DateTimeOffset now)
    {
        string cookie = Secrets.Create();

        // Each request looks its rights up again, and a thousand policies and sets of tags would take 80 MB.
        Principal bare = session.Credential.Principal with
        {
            Policies = [],
            SessionPolicies = [],
            Tags = Principal.Anonymous.Tags,
            Keys = ConditionValues.Empty,
        };
        session = session with { Credential = session.Credential.For(bare) };
        lock (_gate)
        {
            if (CountAt(now) >= SessionsMax)
            {
                _sessions.Remove(_sessions
                    .GroupBy(pair => CallerOf(pair.Value).Account).MaxBy(same => same.Count())!
                    .GroupBy(pair => CallerOf(pair.Value)).MaxBy(same => (same.Count(), !same.Key.IsRoot))!
                    .GroupBy(pair => pair.Value.Credential.AccessKey).MaxBy(same => same.Count())!
                    .MinBy(pair => pair.Value.ExpiresAt).Key);
            }

            _sessions.Add(Secrets.Hash(cookie), session);
        }

        return cookie;
    }

    public ConsoleSession? Find(string cookie)
    {
        lock (_gate)
        {
            return _sessions.GetValueOrDefault(Secrets.Hash(cookie));
        }
    }

    public void Remove(string cookie)
    {
        lock (_gate)
        {
            _sessions.Remove(Secrets.Hash(cookie));
        }
    }

    /// <summary>Also drops the expired sessions.</summary>
    public int CountAt(DateTimeOffset now)
    {
        lock (_gate)
        {
            foreach ((string id, _) in _sessions.Where(pair => pair.Value.ExpiresAt <= now))
            {
                _sessions.Remove(id);
            }

            return _sessions.Count;
        }
    }

    private static CallerId CallerOf(ConsoleSession session) => CallerId.Of(session.Credential.Principal);
}
