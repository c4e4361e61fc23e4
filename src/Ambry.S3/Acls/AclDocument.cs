using System.Xml;
using Ambry.Access.Acls;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.S3.Acls;

/// <summary>The AccessControlPolicy document of a bucket or an object.</summary>
/// <param name="Show">Finds the display name of an account.</param>
public sealed record AclDocument(Acl Acl, Func<string, XmlOwner> Show) : IXmlDocument
{
    private const string Root = "AccessControlPolicy";
    private const string List = "AccessControlList";

    /// <exception cref="S3Exception">MalformedXML, MalformedACLError without an owner, or InvalidArgument for an
    /// unknown group.</exception>
    public static Acl Parse(ReadOnlyMemory<byte> body) => XmlInput.Parse(body, Root, reader =>
    {
        string? owner = null;
        List<AclGrant>? grants = null;
        XmlInput.ForEachChild(reader, name =>
        {
            if (name == "Owner")
            {
                if (ReadName(reader) is ("ID", var id))
                {
                    owner = id;
                }
            }
            else if (name == List)
            {
                grants = grants is null ? ReadGrants(reader) : throw XmlInput.Malformed();
            }

            return name is "Owner" or List;
        });
        return grants is null
            ? throw XmlInput.Malformed()
            : new Acl(owner ?? throw new S3Exception(S3Errors.MalformedACLError), grants);
    });

    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument(Root);
        Show(Acl.Owner).WriteTo(output, "Owner");
        WriteGrants(output, List, Acl.Grants, Show);
        output.Close(Root);
    }

    internal static void WriteGrants(
        XmlOutput output, string element, IReadOnlyList<AclGrant> grants, Func<string, XmlOwner>? show)
    {
        output.Open(element);
        foreach (var (grantee, account, permission) in grants)
        {
            output.Open("Grant");
            output.OpenTyped("Grantee", grantee == AclGrantee.Account ? "CanonicalUser" : "Group");
            if (grantee == AclGrantee.Account)
            {
                output.Element("ID", account);
                output.Element("DisplayName", show?.Invoke(account).DisplayName);
            }
            else
            {
                output.Element("URI", AclNames.Groups.First(group => group.Grantee == grantee).Uri);
            }

            output.Close("Grantee");
            output.Element("Permission", AclNames.Permissions.First(known => known.Permission == permission).Name);
            output.Close("Grant");
        }

        output.Close(element);
    }

    private static List<AclGrant> ReadGrants(XmlReader reader)
    {
        var grants = new List<AclGrant>();
        XmlInput.ForEachChild(reader, name =>
        {
            if (name == "Grant")
            {
                grants.Add(grants.Count < Acl.GrantsMax ? ReadGrant(reader) : throw XmlInput.Malformed());
            }

            return name == "Grant";
        });
        return grants;
    }

    private static AclGrant ReadGrant(XmlReader reader)
    {
        (string Type, string Value)? grantee = null;
        var permission = AclPermission.None;
        XmlInput.ForEachChild(reader, name =>
        {
            if (name == "Grantee")
            {
                grantee = ReadName(reader);
            }
            else if (name == "Permission")
            {
                var text = XmlInput.Text(reader).Trim();
                permission = Array.Find(AclNames.Permissions, known => known.Name == text).Permission;
                if (permission == AclPermission.None)
                {
                    throw new S3Exception(S3Errors.MalformedACLError);
                }
            }

            return name is "Grantee" or "Permission";
        });
        return grantee is var (type, value) && permission != AclPermission.None
            ? AclNames.ToGrant(type, value, permission)
            : throw XmlInput.Malformed();
    }

    /// <summary>Reads the first child that identifies an owner or grantee. Some SDKs send the others empty.</summary>
    private static (string Type, string Value)? ReadName(XmlReader reader)
    {
        (string, string)? found = null;
        XmlInput.ForEachChild(reader, name =>
        {
            var isName = name is "ID" or "URI" or "EmailAddress";
            if (isName && XmlInput.Text(reader).Trim() is { Length: > 0 } value)
            {
                found ??= (name, value);
            }

            return isName;
        });
        return found;
    }
}
