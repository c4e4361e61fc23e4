using System.Collections.Frozen;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Ambry.Identity.Iam.Entities;

/// <summary>AWS's policies for S3 and IAM, MinIO's, and one for undo. Their ids are stored; never change one.</summary>
internal static class BuiltInPolicies
{
    public const string ArnPrefix = "arn:aws:iam::aws:policy/";

    /// <summary>By name.</summary>
    public static readonly IReadOnlyList<ManagedPolicy> All =
    [
        Allow("AdministratorAccess", "Allows every action.", "*"),
        Allow("AmazonS3FullAccess", "Allows every S3 action.", "s3:*"),
        Allow("AmazonS3ReadOnlyAccess", "Allows reading and listing in S3.", "s3:Get*", "s3:List*", "s3:Describe*"),
        Allow("AmbryUndoAccess", "Allows listing and restoring deleted objects.", "undo:List", "undo:Restore"),
        Create("AWSDenyAll", "Denies every action.", "Deny", "*"),
        Allow("IAMFullAccess", "Allows every IAM action.", "iam:*"),
        Allow("IAMReadOnlyAccess", "Allows reading and listing in IAM.", "iam:Get*", "iam:List*", "iam:Simulate*"),
        Allow(
            "ReadOnlyAccess",
            "Allows reading and listing in S3 and IAM.",
            "s3:Get*", "s3:List*", "s3:Describe*", "iam:Get*", "iam:List*", "iam:Simulate*"),
    ];

    /// <summary>By name. They can be attached anywhere, but only MinIO's admin API lists them.</summary>
    public static readonly IReadOnlyList<ManagedPolicy> OfMinio =
    [
        Minio("consoleAdmin", Statement(null, "admin:*"), Statement(null, "kms:*"), Statement(AllOfS3, "s3:*")),
        Minio(
            "diagnostics",
            Statement(
                AllOfS3,
                "admin:BandwidthMonitor", "admin:ConsoleLog", "admin:OBDInfo", "admin:Profiling", "admin:Prometheus",
                "admin:ServerInfo", "admin:ServerTrace", "admin:TopLocksInfo")),
        Minio("readonly", Statement(AllOfS3, "s3:GetBucketLocation", "s3:GetObject")),
        Minio("readwrite", Statement(AllOfS3, "s3:*")),
        Minio("writeonly", Statement(AllOfS3, "s3:PutObject")),
    ];

    private const string AllOfS3 = "arn:aws:s3:::*";

    private static readonly FrozenDictionary<string, ManagedPolicy> ById =
        All.Concat(OfMinio).ToFrozenDictionary(policy => policy.Id);

    public static ManagedPolicy? FindById(string id) => ById.GetValueOrDefault(id);

    public static ManagedPolicy? Find(string name) =>
        ById.Values.FirstOrDefault(policy => policy.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    private static string Statement(string? resource, params string[] actions) =>
        $$"""{"Effect":"Allow","Action":{{JsonSerializer.Serialize(actions)}}"""
        + (resource is null ? "}" : $$""","Resource":["{{resource}}"]}""");

    private static ManagedPolicy Minio(string name, params string[] statements) => Create(
        name,
        "MinIO's policy of this name.",
        new PolicyDocument($$"""{"Version":"2012-10-17","Statement":[{{string.Join(',', statements)}}]}""", true));

    private static ManagedPolicy Allow(string name, string description, params string[] actions) =>
        Create(name, description, "Allow", actions);

    private static ManagedPolicy Create(string name, string description, string effect, params string[] actions)
    {
        string list = string.Join(",", actions.Select(action => $"\"{action}\""));
        string text =
            $$"""{"Version":"2012-10-17","Statement":[{"Effect":"{{effect}}","Action":[{{list}}],"Resource":"*"}]}""";
        return Create(name, description, new PolicyDocument(text));
    }

    private static ManagedPolicy Create(string name, string description, PolicyDocument document) => new()
    {
        Id = EntityKind.Policy.IdPrefix + Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(name)))[..17],
        Name = name,
        Description = description,
        CreatedAt = DateTimeOffset.UnixEpoch,
        Versions = [new PolicyVersion(1, document, DateTimeOffset.UnixEpoch)],
        IsBuiltIn = true,
    };
}
