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
        Allow("AdministratorAccess", "Allows every action of S3 and IAM, but not the operation of the server.", "*"),
        Allow(
            "AmazonS3FullAccess",
            "Allows every S3 action. Unlike readwrite, it lets nobody create keys or change a password.",
            "s3:*"),
        Allow(
            "AmazonS3ReadOnlyAccess",
            "Allows browsing and downloading in all buckets, and reading their settings.",
            "s3:Get*", "s3:List*", "s3:Describe*"),
        Allow("AmbryUndoAccess", "Allows listing and restoring deleted objects.", "undo:List", "undo:Restore"),
        Create("AWSDenyAll", "Denies every action.", "Deny", "*"),
        Allow("IAMFullAccess", "Allows managing users, groups, roles, policies and keys.", "iam:*"),
        Allow(
            "IAMReadOnlyAccess",
            "Allows viewing users, groups, roles and policies, but opens no bucket.",
            "iam:Get*", "iam:List*", "iam:Simulate*"),
        Allow(
            "ReadOnlyAccess",
            "Allows browsing and downloading in all buckets, and viewing users, groups, roles and policies.",
            "s3:Get*", "s3:List*", "s3:Describe*", "iam:Get*", "iam:List*", "iam:Simulate*"),
    ];

    /// <summary>By name. They can be attached anywhere, but only MinIO's admin API lists them.</summary>
    public static readonly IReadOnlyList<ManagedPolicy> OfMinio =
    [
        Minio(
            "consoleAdmin",
            "Allows managing people, policies and the server, and every S3 action.",
            Statement(null, "admin:*"), Statement(null, "kms:*"), Statement(AllOfS3, "s3:*")),
        Minio(
            "diagnostics",
            "Allows watching the server's health and requests, but opens no object.",
            Statement(
                AllOfS3,
                "admin:BandwidthMonitor", "admin:ConsoleLog", "admin:OBDInfo", "admin:Profiling", "admin:Prometheus",
                "admin:ServerInfo", "admin:ServerTrace", "admin:TopLocksInfo")),
        Minio(
            "readonly",
            "Allows downloading objects whose names are known, but no listing.",
            Statement(AllOfS3, "s3:GetBucketLocation", "s3:GetObject")),
        Minio("readwrite", "Allows every S3 action.", Statement(AllOfS3, "s3:*")),
        Minio("writeonly", "Allows uploading, but no listing or downloading.", Statement(AllOfS3, "s3:PutObject")),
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

    private static ManagedPolicy Minio(string name, string description, params string[] statements) => Create(
        name,
        $"{description} Its users can create their own keys and change their password.",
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
