using System.Collections.Frozen;
using System.Security.Cryptography;
using System.Text;

namespace Ambry.Identity.Iam.Entities;

/// <summary>The AWS-managed policies for S3 and IAM. Their ids are stored; never change one.</summary>
internal static class BuiltInPolicies
{
    public const string ArnPrefix = "arn:aws:iam::aws:policy/";

    /// <summary>By name.</summary>
    public static readonly IReadOnlyList<ManagedPolicy> All =
    [
        Allow("AdministratorAccess", "Allows every action.", "*"),
        Allow("AmazonS3FullAccess", "Allows every S3 action.", "s3:*"),
        Allow("AmazonS3ReadOnlyAccess", "Allows reading and listing in S3.", "s3:Get*", "s3:List*", "s3:Describe*"),
        Create("AWSDenyAll", "Denies every action.", "Deny", "*"),
        Allow("IAMFullAccess", "Allows every IAM action.", "iam:*"),
        Allow("IAMReadOnlyAccess", "Allows reading and listing in IAM.", "iam:Get*", "iam:List*", "iam:Simulate*"),
        Allow(
            "ReadOnlyAccess",
            "Allows reading and listing in S3 and IAM.",
            "s3:Get*", "s3:List*", "s3:Describe*", "iam:Get*", "iam:List*", "iam:Simulate*"),
    ];

    private static readonly FrozenDictionary<string, ManagedPolicy> ById = All.ToFrozenDictionary(policy => policy.Id);

    public static ManagedPolicy? FindById(string id) => ById.GetValueOrDefault(id);

    public static ManagedPolicy? Find(string name) =>
        All.FirstOrDefault(policy => policy.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    private static ManagedPolicy Allow(string name, string description, params string[] actions) =>
        Create(name, description, "Allow", actions);

    private static ManagedPolicy Create(string name, string description, string effect, params string[] actions)
    {
        string list = string.Join(",", actions.Select(action => $"\"{action}\""));
        string text =
            $$"""{"Version":"2012-10-17","Statement":[{"Effect":"{{effect}}","Action":[{{list}}],"Resource":"*"}]}""";
        return new ManagedPolicy
        {
            Id = EntityKind.Policy.IdPrefix + Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(name)))[..17],
            Name = name,
            Description = description,
            CreatedAt = DateTimeOffset.UnixEpoch,
            Versions = [new PolicyVersion(1, new PolicyDocument(text), DateTimeOffset.UnixEpoch)],
            IsBuiltIn = true,
        };
    }
}
