using System.Xml;
using Ambry.S3.Errors;

namespace Ambry.S3.Xml;

/// <param name="GranteeId">A canonical user id; null for groups and for those named by e-mail.</param>
public readonly record struct AccessGrant(string? GranteeId, string Permission);

/// <summary>The body of PutBucketAcl and PutObjectAcl.</summary>
/// <param name="OwnerId">Null when none is named.</param>
public sealed record AccessControlPolicy(string? OwnerId, IReadOnlyList<AccessGrant> Grants)
{
    internal const string FullControl = "FULL_CONTROL";

    /// <summary>AWS's limit.</summary>
    private const int GrantsMax = 100;

    private static readonly string[] Permissions = ["READ", "WRITE", "READ_ACP", "WRITE_ACP", FullControl];

    /// <summary>Whether the ACL gives all access to the owner alone, and so changes nothing.</summary>
    public bool IsPrivateTo(string owner) =>
        (OwnerId is null || OwnerId == owner) && Grants is [{ Permission: FullControl } only]
        && only.GranteeId == owner;

    /// <exception cref="S3Exception">MalformedXML.</exception>
    public static AccessControlPolicy Parse(ReadOnlyMemory<byte> body) =>
        XmlInput.Parse(body, "AccessControlPolicy", reader =>
        {
            string? owner = null;
            List<AccessGrant>? grants = null;
            XmlInput.ForEachChild(reader, name =>
            {
                switch (name)
                {
                    case "Owner":
                        owner = ReadId(reader);
                        return true;
                    case "AccessControlList" when grants is null:
                        grants = ReadGrants(reader);
                        return true;
                    default:
                        return false;
                }
            });
            return grants is null ? throw XmlInput.Malformed() : new AccessControlPolicy(owner, grants);
        });

    private static List<AccessGrant> ReadGrants(XmlReader reader)
    {
        var grants = new List<AccessGrant>();
        XmlInput.ForEachChild(reader, name =>
        {
            if (name != "Grant")
            {
                return false;
            }

            grants.Add(grants.Count < GrantsMax ? ReadGrant(reader) : throw XmlInput.Malformed());
            return true;
        });
        return grants;
    }

    private static AccessGrant ReadGrant(XmlReader reader)
    {
        string? grantee = null;
        var permission = "";
        XmlInput.ForEachChild(reader, name =>
        {
            switch (name)
            {
                case "Grantee":
                    grantee = ReadId(reader);
                    return true;
                case "Permission":
                    permission = XmlInput.Text(reader).Trim();
                    return true;
                default:
                    return false;
            }
        });
        return Permissions.Contains(permission) ? new AccessGrant(grantee, permission) : throw XmlInput.Malformed();
    }

    private static string? ReadId(XmlReader reader)
    {
        string? id = null;
        XmlInput.ForEachChild(reader, name =>
        {
            if (name != "ID")
            {
                return false;
            }

            id = XmlInput.Text(reader).Trim();
            return true;
        });
        return id;
    }
}
