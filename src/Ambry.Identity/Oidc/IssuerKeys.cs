using Ambry.Identity.Sts;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.Tokens;

namespace Ambry.Identity.Oidc;

/// <summary>
/// Caches the signing keys of OIDC issuers, apart for each account so that none can evict another's. Concurrent callers
/// share one fetch, and an account's issuer is contacted at most once per <see cref="FetchPause"/>, whatever tokens
/// arrive. Thread safe, guarded by <c>_gate</c>.
/// </summary>
internal sealed class IssuerKeys(IssuerDocuments documents, TimeProvider time, ILogger logger)
{
    public static readonly TimeSpan FetchPause = TimeSpan.FromSeconds(10);

    /// <summary>How long a key that the issuer has withdrawn still verifies tokens.</summary>
    public static readonly TimeSpan FreshFor = TimeSpan.FromMinutes(10);

    /// <summary>How long the last keys bridge an outage of the issuer.</summary>
    public static readonly TimeSpan UsableFor = TimeSpan.FromHours(6);

    /// <summary>Per account.</summary>
    public const int IssuersMax = 32;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Dictionary<string, Entry>> _accounts = new(StringComparer.Ordinal);

    /// <summary>Returns the issuer's keys, or null if they are unavailable.</summary>
    /// <param name="keyId">An unknown id causes a new fetch, because the issuer may have rotated its keys.</param>
    public async ValueTask<IReadOnlyList<JsonWebKey>?> FindAsync(
        string account, string issuer, string keyId, CancellationToken token)
    {
        Entry? entry;
        Task fetching;
        lock (_gate)
        {
            if ((entry = FindLocked(account, issuer)) is null)
            {
                Log.IssuerUnavailable(logger, issuer, $"its account uses more than {IssuersMax} providers at once");
                return null;
            }

            if (entry.Last is { } known && time.GetElapsedTime(known.At) < FreshFor
                && (keyId.Length == 0 || known.Keys.Any(key => key.Kid == keyId)))
            {
                return known.Keys;
            }

            if (entry.Fetching is null
                || (entry.Fetching.IsCompleted && time.GetElapsedTime(entry.TriedAt) >= FetchPause))
            {
                entry.TriedAt = time.GetTimestamp();
                entry.Fetching = Task.Run(() => FetchAsync(issuer, entry), CancellationToken.None);
            }

            fetching = entry.Fetching;
        }

        await fetching.WaitAsync(token);
        lock (_gate)
        {
            return entry.Last is { } last && time.GetElapsedTime(last.At) < UsableFor ? last.Keys : null;
        }
    }

    /// <summary>
    /// A full cache drops issuers that never delivered keys before those that did. Returns null if all are within their
    /// pause, which dropping one would end.
    /// </summary>
    private Entry? FindLocked(string account, string issuer)
    {
        if (!_accounts.TryGetValue(account, out Dictionary<string, Entry>? issuers))
        {
            _accounts[account] = issuers = new(StringComparer.Ordinal);
        }

        if (issuers.TryGetValue(issuer, out Entry? entry))
        {
            return entry;
        }

        if (issuers.Count >= IssuersMax)
        {
            string? idle = issuers.Where(pair => time.GetElapsedTime(pair.Value.TriedAt) >= FetchPause)
                .OrderBy(pair => (pair.Value.Last is not null, pair.Value.TriedAt))
                .FirstOrDefault().Key;
            if (idle is null)
            {
                return null;
            }

            issuers.Remove(idle);
        }

        return issuers[issuer] = new Entry();
    }

    private async Task FetchAsync(string issuer, Entry entry)
    {
        try
        {
            IReadOnlyList<JsonWebKey> keys = await documents.FetchKeysAsync(issuer);
            lock (_gate)
            {
                entry.Last = (keys, time.GetTimestamp());
            }
        }
        catch (IOException fault)
        {
            Log.IssuerUnavailable(logger, issuer, fault.Message);
        }
    }

    private sealed class Entry
    {
        public (IReadOnlyList<JsonWebKey> Keys, long At)? Last { get; set; }

        public Task? Fetching { get; set; }

        public long TriedAt { get; set; }
    }
}
