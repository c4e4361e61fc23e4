using System.Text;
using Ambry.Access.Acls;
using Ambry.S3.Acls;
using Ambry.S3.Errors;

namespace Ambry.S3.Xml;

/// <summary>The document of PutBucketLogging and GetBucketLogging. Immutable.</summary>
/// <param name="Target">Null turns logging off.</param>
public sealed record BucketLoggingStatus(LoggingTarget? Target) : IXmlDocument
{
    public const string Root = "BucketLoggingStatus";

    /// <summary>Leaves room in a key for the folders and the name of a log object.</summary>
    private const int PrefixBytesMax = 800;
    private const int BucketLengthMax = 255;

    /// <exception cref="S3Exception">MalformedXML, or InvalidArgument for a long prefix or a bad grantee.</exception>
    public static BucketLoggingStatus Parse(ReadOnlyMemory<byte> body)
    {
        if (XmlTree.Parse(body, Root).WithOnly("LoggingEnabled")["LoggingEnabled"] is not { } enabled)
        {
            return new BucketLoggingStatus(Target: null);
        }

        enabled.WithOnly("TargetBucket", "TargetPrefix", "TargetGrants", "TargetObjectKeyFormat");
        var format = enabled["TargetObjectKeyFormat"]?.WithOnly("SimplePrefix", "PartitionedPrefix");
        var partitioned = format?["PartitionedPrefix"]?.WithOnly("PartitionDateSource");
        var target = new LoggingTarget(
            enabled.Require("TargetBucket").Text.Trim(),
            enabled["TargetPrefix"]?.Text ?? "",
            [.. enabled["TargetGrants"]?.WithOnly("Grant").Children.Select(ReadGrant) ?? []],
            NamesFormat: format?.Children.Count > 0,
            partitioned is null ? null : partitioned["PartitionDateSource"]?.Text.Trim() ?? LoggingTarget.DeliveryTime);
        if (format?.Children.Count > 1 || target.Grants.Count >= Acl.GrantsMax
            || target.Bucket.Length is 0 or > BucketLengthMax
            || target.DateSource is not (null or LoggingTarget.EventTime or LoggingTarget.DeliveryTime))
        {
            throw XmlInput.Malformed();
        }

        return Encoding.UTF8.GetByteCount(target.Prefix) <= PrefixBytesMax
            ? new BucketLoggingStatus(target)
            : throw new S3Exception(S3Errors.InvalidArgument, $"TargetPrefix has at most {PrefixBytesMax} bytes.");
    }

    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument(Root);
        if (Target is not null)
        {
            output.Open("LoggingEnabled");
            output.Element("TargetBucket", Target.Bucket);
            output.Element("TargetPrefix", Target.Prefix);
            if (Target.Grants.Count > 0)
            {
                AclDocument.WriteGrants(output, "TargetGrants", Target.Grants, show: null);
            }

            if (Target.NamesFormat)
            {
                var format = Target.DateSource is null ? "SimplePrefix" : "PartitionedPrefix";
                output.Open("TargetObjectKeyFormat");
                output.Open(format);
                output.Element("PartitionDateSource", Target.DateSource);
                output.Close(format);
                output.Close("TargetObjectKeyFormat");
            }

            output.Close("LoggingEnabled");
        }

        output.Close(Root);
    }

    private static AclGrant ReadGrant(XmlTree grant)
    {
        var name = grant.Require("Grantee").Children.FirstOrDefault(
            child => child.Name is "ID" or "URI" or "EmailAddress" && child.Text.Trim().Length > 0);
        var permission = grant.Require("Permission").Text.Trim() switch
        {
            "FULL_CONTROL" => AclPermission.FullControl,
            "READ" => AclPermission.Read,
            "WRITE" => AclPermission.Write,
            "READ_ACP" => AclPermission.ReadAcp,
            "WRITE_ACP" => AclPermission.WriteAcp,
            _ => throw XmlInput.Malformed(),
        };
        return name is null ? throw XmlInput.Malformed() : AclNames.ToGrant(name.Name, name.Text.Trim(), permission);
    }
}

/// <param name="NamesFormat">Whether the document has a TargetObjectKeyFormat, which a read then returns.</param>
/// <param name="DateSource">Null for keys without partitions.</param>
public sealed record LoggingTarget(
    string Bucket, string Prefix, IReadOnlyList<AclGrant> Grants, bool NamesFormat, string? DateSource)
{
    public const string EventTime = "EventTime";
    public const string DeliveryTime = "DeliveryTime";
}
