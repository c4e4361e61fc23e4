using Ambry.Access;
using Ambry.Access.Policies;
using Shouldly;

namespace Ambry.Tests.Access;

/// <summary>Short forms for the policies and principals of tests. Single quotes stand for double quotes.</summary>
internal static class PolicyTexts
{
    public static string Document(params string[] statements) =>
        $"{{'Version':'2012-10-17','Statement':[{string.Join(',', statements)}]}}".Replace('\'', '"');

    /// <param name="actions">Separated by spaces, without "s3:".</param>
    /// <param name="resources">Separated by spaces, without "arn:aws:s3:::".</param>
    public static string Allow(string actions, string resources, string? who = null, string when = "") =>
        $"{{'Effect':'Allow',{(who is null ? "" : $"'Principal':{{'AWS':'{who}'}},")}'Action':{List("s3:", actions)},"
        + $"'Resource':{List("arn:aws:s3:::", resources)},'Condition':{{{when}}}}}";

    public static string Deny(string actions, string resources, string? who = null, string when = "") =>
        Allow(actions, resources, who, when).Replace("'Allow'", "'Deny'");

    public static Policy Compile(PolicyKind kind, params string[] statements)
    {
        Policy.TryParse(Document(statements), kind, out var policy, out var error).ShouldBeTrue(error);
        return policy!;
    }

    public static NamedPolicy[] Attached(params string[] statements) =>
        statements.Length == 0 ? [] : [new("test", Compile(PolicyKind.Identity, statements))];

    public static Principal User(Principal account, string name, params string[] statements) => account with
    {
        Kind = PrincipalKind.User,
        Name = name,
        Arn = $"arn:aws:iam::{account.AccountNumber}:user/{name}",
        UniqueId = $"AIDA{name}",
        Policies = Attached(statements),
    };

    public static Principal Session(Principal account, params string[] statements) => account with
    {
        Kind = PrincipalKind.RoleSession,
        Arn = $"arn:aws:sts::{account.AccountNumber}:assumed-role/role/session",
        IssuerArn = $"arn:aws:iam::{account.AccountNumber}:role/role",
        UniqueId = "AROA:session",
        ExpiresAt = DateTimeOffset.MaxValue,
        Policies = Attached(statements),
    };

    private static string List(string prefix, string names) =>
        $"['{string.Join("','", names.Split(' ').Select(name => name == "*" ? name : prefix + name))}']";
}
