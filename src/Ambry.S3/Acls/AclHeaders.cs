using Ambry.Access.Acls;
using Ambry.S3.Errors;
using Ambry.S3.Requests;

namespace Ambry.S3.Acls;

/// <summary>Reads a canned ACL or the grant headers. An empty header counts as absent.</summary>
public static class AclHeaders
{
    public const string Canned = "x-amz-acl";
    public const string BucketOwnerFullControl = "bucket-owner-full-control";

    private const string GrantPrefix = "x-amz-grant-";

    /// <summary>Returns null if the request names no ACL.</summary>
    /// <exception cref="S3Exception">InvalidArgument or InvalidRequest.</exception>
    public static Acl? Parse(S3Headers headers, S3Query query, string owner, string bucketOwner)
    {
        foreach (var parameter in query.AsSpan())
        {
            if (Shares(parameter.Name, parameter.Value) && headers[parameter.Name] is null)
            {
                throw AclNames.Invalid("Only a presigned URL can name an ACL.", parameter.Name, parameter.Value);
            }
        }

        List<AclGrant>? grants = null;
        foreach (var (name, value) in headers.AsSpan())
        {
            if (name.StartsWith(GrantPrefix, StringComparison.OrdinalIgnoreCase) && !string.IsNullOrWhiteSpace(value))
            {
                AddGrants(grants ??= [], name.ToLowerInvariant(), value);
            }
        }

        if (headers[Canned]?.Trim() is not { Length: > 0 } canned)
        {
            return grants is null ? null : new Acl(owner, grants);
        }

        return grants is null
            ? new Acl(owner, [.. Acl.Private(owner).Grants, .. GrantsOf(canned, owner, bucketOwner)])
            : throw new S3Exception(
                S3Errors.InvalidRequest, "Specifying both Canned ACLs and Header Grants is not allowed");
    }

    /// <summary>Whether the headers are valid and grant to no account but these two.</summary>
    public static bool GrantsOnlyTo(S3Headers headers, S3Query query, string writer, string bucketOwner)
    {
        try
        {
            return Parse(headers, query, writer, bucketOwner)?.Grants.All(grant =>
                grant.Grantee == AclGrantee.Account && (grant.Account == writer || grant.Account == bucketOwner))
                != false;
        }
        catch (S3Exception)
        {
            return false;
        }
    }

    /// <summary>
    /// Whether the headers may give access to others than the writer and the bucket's owner. Many clients send
    /// "private" with every upload, and need no permission to set ACLs for that.
    /// </summary>
    internal static bool Shares(S3Headers headers)
    {
        foreach (var (name, value) in headers.AsSpan())
        {
            if (Shares(name, value))
            {
                return true;
            }
        }

        return false;
    }

    private static bool Shares(string name, string value) => name.Equals(Canned, StringComparison.OrdinalIgnoreCase)
        ? value.Trim() is not ("" or "private" or "bucket-owner-read" or BucketOwnerFullControl)
        : name.StartsWith(GrantPrefix, StringComparison.OrdinalIgnoreCase) && !string.IsNullOrWhiteSpace(value);

    internal static AclGrant[] GrantsOf(string canned, string owner, string bucketOwner) => canned switch
    {
        "bucket-owner-read" or BucketOwnerFullControl when owner == bucketOwner => [],
        "private" => [],
        "bucket-owner-read" => [new(AclGrantee.Account, bucketOwner, AclPermission.Read)],
        BucketOwnerFullControl => [new(AclGrantee.Account, bucketOwner, AclPermission.FullControl)],
        "public-read" => [new(AclGrantee.AllUsers, "", AclPermission.Read)],
        "public-read-write" =>
            [new(AclGrantee.AllUsers, "", AclPermission.Read), new(AclGrantee.AllUsers, "", AclPermission.Write)],
        "authenticated-read" => [new(AclGrantee.AuthenticatedUsers, "", AclPermission.Read)],
        "aws-exec-read" => [new(AclGrantee.Account, AclNames.Ec2, AclPermission.Read)],
        "log-delivery-write" =>
        [
            new(AclGrantee.LogDelivery, "", AclPermission.Write),
            new(AclGrantee.LogDelivery, "", AclPermission.ReadAcp),
        ],
        _ => throw AclNames.Invalid(S3Errors.InvalidArgument.Message, Canned, canned),
    };

    private static void AddGrants(List<AclGrant> grants, string header, string value)
    {
        var permission = Array.Find(AclNames.Permissions, known => known.Header == header).Permission;
        foreach (var grantee in value.Split(','))
        {
            if (permission == AclPermission.None
                || grantee.Split('=', 2, StringSplitOptions.TrimEntries) is not [var type, var name])
            {
                throw AclNames.Invalid("Argument format not recognized", header, value);
            }

            grants.Add(grants.Count < Acl.GrantsMax
                ? AclNames.ToGrant(type, name.Trim('"'), permission)
                : throw AclNames.Invalid($"An ACL has at most {Acl.GrantsMax} grants.", header, grantee));
        }
    }
}
