using System.Text;
using Ambry.Access.Acls;

namespace Ambry.Gateway.Authorization;

/// <summary>
/// The stored form of an ACL. The bucket's owner is stored as an empty id, so ACLs follow a bucket that is transferred.
/// </summary>
internal static class AclCodec
{
    private const byte Format = 1;

    /// <summary>Returns null for the default, which is not stored.</summary>
    public static ReadOnlyMemory<byte>? Write(Acl acl, string bucketOwner)
    {
        if (acl.IsPrivateTo(bucketOwner))
        {
            return null;
        }

        List<byte> bytes = [];
        Add(Format, acl.Owner);
        foreach (var grant in acl.Grants)
        {
            Add(((int)grant.Grantee << 4) | (int)grant.Permission, grant.Account);
        }

        return bytes.ToArray();

        void Add(int head, string account)
        {
            var id = Encoding.UTF8.GetBytes(account == bucketOwner ? "" : account);
            bytes.AddRange([(byte)head, checked((byte)id.Length), .. id]);
        }
    }

    /// <summary>An unreadable value grants nothing, and leaves the bucket's owner able to replace it.</summary>
    public static Acl Read(ReadOnlySpan<byte> bytes, string bucketOwner)
    {
        if (!TryTake(ref bytes, bucketOwner, out var format, out var owner) || format != Format)
        {
            return new Acl(bucketOwner, []);
        }

        var grants = new List<AclGrant>();
        while (!bytes.IsEmpty)
        {
            if (!TryTake(ref bytes, bucketOwner, out var head, out var account)
                || !Enum.IsDefined((AclGrantee)(head >> 4)) || (head & 0xF) is not (1 or 2 or 4 or 8 or 0xF))
            {
                return new Acl(bucketOwner, []);
            }

            var grantee = (AclGrantee)(head >> 4);
            grants.Add(new(grantee, grantee == AclGrantee.Account ? account : "", (AclPermission)(head & 0xF)));
        }

        return new Acl(owner, grants);
    }

    private static bool TryTake(ref ReadOnlySpan<byte> bytes, string bucketOwner, out byte head, out string account)
    {
        (head, account) = (0, bucketOwner);
        if (bytes is not [var first, var length, .. var rest] || rest.Length < length)
        {
            return false;
        }

        (head, account) = (first, length == 0 ? bucketOwner : Encoding.UTF8.GetString(rest[..length]));
        bytes = rest[length..];
        return true;
    }
}
