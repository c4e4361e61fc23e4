using System.Buffers.Binary;
using System.Xml.Linq;
using Ambry.Gateway.Documents;
using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Objects;
using Ambry.S3.Client;
using Ambry.S3.Names;

namespace Ambry.Import.Drives;

/// <summary>Reads the buckets on MinIO's drives, and their settings. Calls block. Thread safe.</summary>
internal sealed class DriveBuckets(DriveLayout layout)
{
    private const string Versioned = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";

    private static readonly (BucketDocumentKind Kind, string Field)[] Documents =
    [
        (BucketDocumentKind.Versioning, "VersioningConfigXML"), (BucketDocumentKind.ObjectLock, "ObjectLockConfigXML"),
        (BucketDocumentKind.Encryption, "EncryptionConfigXML"), (BucketDocumentKind.Tagging, "TaggingConfigXML"),
        (BucketDocumentKind.Lifecycle, "LifecycleConfigXML"),
    ];

    /// <summary>Other folders, such as lost+found, have neither a bucket's name nor its description.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset?> List() => layout.Sets.SelectMany(set => set.ListBuckets())
        .Distinct()
        .Select(name => (Name: name, CreatedAt: FindCreation(name)))
        .Where(one => BucketName.IsWellFormed(one.Name) || (one.Name[0] != '.' && one.CreatedAt is not null))
        .ToDictionary();

    /// <param name="takesRules">Whether the start imports the notification and replication rules.</param>
    public SourceSettings ReadSettings(string bucket, bool takesRules)
    {
        string[] rules = [];
        var settings = new SourceSettings(new SourceBucket(bucket, false, false, false) { IsMinio = true });
        try
        {
            Dictionary<string, Packed> fields = FieldsOf(bucket);
            AddDocuments(settings, fields);
            rules = [.. RulesOf(fields).Kinds];
            Array.ForEach(takesRules ? [] : rules, settings.LeaveOut);
        }
        catch (Exception fault) when (IsUnreadable(fault))
        {
            // Its objects must still be found, and may have versions.
            settings = new SourceSettings(settings.Bucket) { Documents = { (Documents[0].Kind, Versioned) } };
            settings.Unknown.UnionWith(Enum.GetValues<BucketDocumentKind>().Except([Documents[0].Kind]));
            settings.Differences.Add(
                (Waivers.Settings, $"its settings cannot be read, so it gets only versioning: {fault.Message}"));
        }

        return settings with
        {
            Bucket = settings.Bucket with
            {
                HasVersions = Has(BucketDocumentKind.Versioning),
                HasLock = Has(BucketDocumentKind.ObjectLock),
                IsKnownUnlocked = !Has(BucketDocumentKind.ObjectLock)
                    && !settings.Unknown.Contains(BucketDocumentKind.ObjectLock) && FieldsOf(bucket).Count > 0,
                HasDefaultEncryption = Has(BucketDocumentKind.Encryption),
                IsReplicated = takesRules && rules.Contains(BucketSettingNames.Replication),
            },
        };

        bool Has(BucketDocumentKind kind) => settings.Documents.Exists(document => document.Kind == kind);
    }

    /// <summary>Empty for none; null if the settings cannot be read, which the bucket's plan reports.</summary>
    public string? FindQuota(string bucket) => TryRead(bucket, "QuotaConfigJSON", value => value.Text);

    /// <summary>Null if the settings cannot be read.</summary>
    public DriveRules? FindRules(string bucket) => TryRead(bucket, RulesOf);

    private static bool IsUnreadable(Exception fault) =>
        Packed.IsMalformed(fault) || fault is SourceException { Fault: not SourceFault.Unavailable };

    private static void AddDocuments(SourceSettings settings, Dictionary<string, Packed> fields)
    {
        foreach ((BucketDocumentKind kind, string field) in Documents)
        {
            if (Find(fields, field) is { } document
                && SettingRewrites.Adapt(kind, document, settings.Notes) is { } adapted)
            {
                settings.Documents.Add((kind, adapted.ToString(SaveOptions.DisableFormatting)));
            }
        }

        if (fields.GetValueOrDefault("PolicyConfigJSON").Text is { Length: > 0 } policy)
        {
            SettingRewrites.AddMinioPolicy(settings, policy);
        }
    }

    private static DriveRules RulesOf(Dictionary<string, Packed> fields)
    {
        var rules = new DriveRules(
            Find(fields, "NotificationConfigXML"),
            Find(fields, "ReplicationConfigXML"),
            fields.GetValueOrDefault("BucketTargetsConfigJSON").Bytes.ToArray());
        foreach ((BucketDocumentKind kind, string field) in Documents)
        {
            if (kind is BucketDocumentKind.Versioning or BucketDocumentKind.Lifecycle && Find(fields, field) is { } xml)
            {
                SettingRewrites.Adapt(kind, xml, rules.Losses);
            }
        }

        return rules;
    }

    private static XElement? Find(Dictionary<string, Packed> fields, string field) =>
        fields.GetValueOrDefault(field).Bytes is { IsEmpty: false } text
            ? ResponseReader.TryParse(text.ToArray()) ?? throw new InvalidDataException($"{field} is malformed")
            : null;

    /// <summary>To the millisecond, as MinIO lists it, so that both ways lead to the same origin.</summary>
    private DateTimeOffset? FindCreation(string bucket) => TryRead<DateTimeOffset?>(bucket, "Created", value =>
        value.Bytes.Span is { Length: 12 } time && BinaryPrimitives.ReadInt64BigEndian(time) is > 0 and < 1L << 36
            ? DateTimeOffset.FromUnixTimeMilliseconds((BinaryPrimitives.ReadInt64BigEndian(time) * 1000)
                + (BinaryPrimitives.ReadUInt32BigEndian(time[8..]) / 1_000_000))
            : null);

    private T? TryRead<T>(string bucket, string field, Func<Packed, T> decode) =>
        TryRead(bucket, fields => decode(fields.GetValueOrDefault(field)));

    private T? TryRead<T>(string bucket, Func<Dictionary<string, Packed>, T> decode)
    {
        try
        {
            return decode(FieldsOf(bucket));
        }
        catch (Exception fault) when (IsUnreadable(fault))
        {
            return default;
        }
    }

    private Dictionary<string, Packed> FieldsOf(string bucket) =>
        layout.ReadSystemMap($"buckets/{bucket}/.metadata.bin");
}
