using System.Security.Cryptography;
using System.Text;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Inventory;

/// <summary>
/// One inventory of a bucket. Each is a bucket setting of its own, so that concurrent requests for different ids do not
/// overwrite each other. Immutable.
/// </summary>
public sealed record InventoryConfiguration
{
    public const string Root = "InventoryConfiguration";
    public const string BucketArnPrefix = "arn:aws:s3:::";
    public const string Parquet = "Parquet";

    private const int IdLengthMax = 64;

    /// <summary>Leaves room in a key for the bucket, the id and the name of a file.</summary>
    private const int PrefixBytesMax = 512;

    private InventoryConfiguration(XmlTree xml)
    {
        Xml = xml.WithOnly(
            "Id", "IsEnabled", "Destination", "Filter", "IncludedObjectVersions", "OptionalFields", "Schedule");
        var target = xml.Require("Destination").WithOnly("S3BucketDestination").Require("S3BucketDestination")
            .WithOnly("AccountId", "Bucket", "Format", "Prefix", "Encryption");
        Id = xml.Require("Id").Text;
        IsEnabled = OneOf(xml.Require("IsEnabled"), "true", "false") == "true";
        HasAllVersions = OneOf(xml.Require("IncludedObjectVersions"), "All", "Current") == "All";
        Frequency = OneOf(xml.Require("Schedule").WithOnly("Frequency").Require("Frequency"), "Daily", "Weekly");
        Prefix = xml["Filter"]?.WithOnly("Prefix")["Prefix"]?.Text ?? "";
        string[] known = [.. InventoryColumns.Optional.Select(column => column.Name)];
        Fields = [.. xml["OptionalFields"]?.WithOnly("Field").Children.Select(field => OneOf(field, known)) ?? []];
        Format = OneOf(target.Require("Format"), "CSV", Parquet, "ORC");
        string arn = target.Require("Bucket").Text.Trim();
        Destination = arn.StartsWith(BucketArnPrefix, StringComparison.Ordinal)
            ? arn[BucketArnPrefix.Length..]
            : throw new S3Exception(S3Errors.InvalidS3DestinationBucket);
        DestinationPrefix = target["Prefix"]?.Text ?? "";
        AccountId = target["AccountId"]?.Text.Trim() is { Length: > 0 } account ? account : null;
        EncryptionHeaders = ReadEncryption(target["Encryption"]?.WithOnly("SSE-S3", "SSE-KMS"));
    }

    public string Id { get; }

    public bool IsEnabled { get; }

    /// <summary>Daily or Weekly.</summary>
    public string Frequency { get; }

    public string Format { get; }

    /// <summary>The name of the bucket that receives the reports.</summary>
    public string Destination { get; }

    /// <summary>Changes with the document.</summary>
    public string Digest => Convert.ToHexStringLower(SHA256.HashData(Documents.BucketDocument.ToBytes(Xml).Span));

    internal XmlTree Xml { get; }

    internal bool HasAllVersions { get; }

    internal string Prefix { get; }

    internal IReadOnlyList<string> Fields { get; }

    internal string DestinationPrefix { get; }

    internal string? AccountId { get; }

    internal IReadOnlyList<KeyValuePair<string, string>> EncryptionHeaders { get; }

    /// <summary>An id can be longer than the name of a setting.</summary>
    public static string SettingOf(string id) => BucketSettingNames.InventoryPrefix
        + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id)))[..32];

    public static IEnumerable<string> SettingsOf(BucketRecord bucket) => bucket.Settings.Keys
        .Concat(bucket.Documents.Keys)
        .Where(name => name.StartsWith(BucketSettingNames.InventoryPrefix, StringComparison.Ordinal));

    /// <summary>Returns the bucket's configurations in the order of their ids.</summary>
    internal static async Task<List<InventoryConfiguration>> ListAsync(
        IBucketStore store, BucketRecord bucket, CancellationToken token)
    {
        var all = new List<InventoryConfiguration>();
        foreach (string name in SettingsOf(bucket))
        {
            if (await store.FindBucketSettingAsync(bucket, name, token) is { } stored)
            {
                all.Add(Parse(stored));
            }
        }

        return [.. all.OrderBy(one => one.Id, StringComparer.Ordinal)];
    }

    /// <exception cref="S3Exception">MalformedXML or InvalidArgument.</exception>
    internal static InventoryConfiguration Parse(ReadOnlyMemory<byte> body)
    {
        var parsed = new InventoryConfiguration(XmlTree.Parse(body, Root));

        // The id becomes a folder of the reports' keys.
        if (parsed.Id is { Length: 0 or > IdLengthMax } or "." or ".."
            || !parsed.Id.All(one => char.IsAsciiLetterOrDigit(one) || one is '-' or '_' or '.'))
        {
            throw Invalid($"An id has 1 to {IdLengthMax} letters, digits, periods, hyphens and underscores.");
        }

        // The symlink file has one key on each line.
        return Encoding.UTF8.GetByteCount(parsed.DestinationPrefix) > PrefixBytesMax
            || parsed.DestinationPrefix.Any(char.IsControl)
            ? throw Invalid($"The destination's prefix has at most {PrefixBytesMax} bytes and no control characters.")
            : parsed;
    }

    internal static S3Exception Invalid(string message) => new(S3Errors.InvalidArgument, message);

    private static string OneOf(XmlTree element, params string[] values) =>
        element.Text.Trim() is var text && values.Contains(text) ? text : throw new S3Exception(S3Errors.MalformedXML);

    private static KeyValuePair<string, string>[] ReadEncryption(XmlTree? encryption)
    {
        const string Header = "x-amz-server-side-encryption";
        return encryption?.Children switch
        {
            null or [] => [],
            [{ Name: "SSE-S3" }] => [new(Header, "AES256")],
            [var kms] =>
            [
                new(Header, "aws:kms"),
                new($"{Header}-aws-kms-key-id", kms.WithOnly("KeyId").Require("KeyId").Text.Trim()),
            ],
            _ => throw new S3Exception(S3Errors.MalformedXML),
        };
    }
}
