using Ambry.Access.Acls;
using Ambry.S3.Auth;

namespace Ambry.Gateway.Authorization;

/// <summary>
/// Keeps the ACLs of a removed account from a later one with the same id; see ADR 0051. A stored ACL names generation 0
/// as "ID" and any other as "ID/GENERATION". In memory and towards clients, "ID" is always the present account. The
/// bucket's owner is stored without a name, so it is never translated. Thread safe.
/// </summary>
internal sealed class AclGenerations(ICredentialStore accounts)
{
    /// <summary>Returns the stored form; null for the default, which is not stored.</summary>
    public ReadOnlyMemory<byte>? Write(Acl acl, string bucketOwner) =>
        AclCodec.Write(Rename(acl, bucketOwner, isStored: false), bucketOwner);

    /// <summary>Translates a decoded ACL. Returns the same object unless it names a reused id.</summary>
    public Acl Resolve(Acl stored, string bucketOwner) => Rename(stored, bucketOwner, isStored: true);

    private Acl Rename(Acl acl, string bucketOwner, bool isStored)
    {
        AclGrant[]? grants = null;
        for (var i = 0; i < acl.Grants.Count; i++)
        {
            var grant = acl.Grants[i];
            if (NameOf(grant.Account) is var name && name != grant.Account)
            {
                grants ??= [.. acl.Grants];
                grants[i] = grant with { Account = name };
            }
        }

        var owner = NameOf(acl.Owner);
        return grants is null && owner == acl.Owner ? acl : new Acl(owner, grants ?? acl.Grants);

        string NameOf(string id) => id.Length == 0 || id == bucketOwner ? id : isStored ? ToPresent(id) : ToStored(id);
    }

    private string ToStored(string id) =>
        accounts.FindOwner(id) is { Generation: > 0 } owner ? $"{id}/{owner.Generation}" : id;

    private string ToPresent(string stored)
    {
        var slash = stored.IndexOf('/', StringComparison.Ordinal);
        var id = slash < 0 ? stored : stored[..slash];
        return ToStored(id) == stored ? id
            : slash < 0 ? $"{id}/0"
            : stored;
    }
}
