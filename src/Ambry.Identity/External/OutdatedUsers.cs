using System.Collections.Concurrent;
using Ambry.Identity.Iam.Entities;

namespace Ambry.Identity.External;

/// <summary>
/// The users whose provider has taken rights away while this process could not store that, as on a full disk. Their
/// sessions and keys are refused meanwhile. It has at most one entry for each stored user. Thread safe.
/// </summary>
internal sealed class OutdatedUsers
{
    private readonly ConcurrentDictionary<string, (long Revision, DateTimeOffset StatedAt)> _byId = [];

    /// <summary>False once any gateway has stored a statement that is as new.</summary>
    public bool Contains(ExternalUser user) => _byId.TryGetValue(user.Id, out var lost)
        && (user.Revision == lost.Revision || user.StatedAt < lost.StatedAt);

    public void Add(ExternalUser user, DateTimeOffset statedAt) => _byId[user.Id] = (user.Revision, statedAt);

    /// <summary>Call it when the stored state agrees with a statement of this time.</summary>
    public void Settle(ExternalUser user, DateTimeOffset statedAt)
    {
        if (_byId.TryGetValue(user.Id, out var lost) && statedAt >= lost.StatedAt)
        {
            _byId.TryRemove(KeyValuePair.Create(user.Id, lost));
        }
    }
}
