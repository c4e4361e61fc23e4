using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.People;

namespace Ambry.Admin;

/// <summary>
/// Finds and describes IAM entities as MinIO's admin API does. Its names have case and IAM's do not, so a name in
/// another case finds nothing and cannot be created either. Pure.
/// </summary>
internal static class MinioEntities
{
    public static T? FindExactly<T>(this IamAccount account, string name)
        where T : IamEntity => account.Find<T>(name) is { } found && found.Name == name ? found : null;

    /// <summary>Like <see cref="PersonNames.FindPerson"/>, but the name of a local user has case.</summary>
    public static Person? FindPersonExactly(this IamAccount account, string name) =>
        account.FindPerson(name) is { } person
        && (person.Identity is not null || name.EndsWith(person.User.Name, StringComparison.Ordinal))
            ? person
            : null;

    public static Person RequirePerson(this IamAccount account, string name) =>
        account.FindPersonExactly(name) ?? throw MinioErrors.NoSuchUser(name);

    public static IamUser RequireUser(this IamAccount account, string name) =>
        account.RequirePerson(name) is var person && person.User is IamUser user
            ? user
            : throw MinioErrors.OtherKind(person, "its provider decides on its groups, or names its policies");

    public static IamGroup RequireGroup(this IamAccount account, string name) =>
        account.FindExactly<IamGroup>(name) ?? throw MinioErrors.NoSuchGroup(name);

    public static ManagedPolicy RequirePolicy(this IamAccount account, string name) =>
        account.FindPolicy(name) ?? throw MinioErrors.NoSuchPolicy(name);

    public static string[] PolicyNames(this IamAccount account, IamIdentity identity) =>
        Names(identity.AttachedPolicyIds.Select(account.FindById<ManagedPolicy>));

    public static string[] Names(IEnumerable<IamEntity?> entities) =>
        [.. entities.OfType<IamEntity>().Select(entity => entity.Name).Order(StringComparer.Ordinal)];

    public static string StatusOf(IamIdentity identity) => identity.IsDisabled == true ? "disabled" : "enabled";

    /// <summary>Returns the value of <see cref="IamIdentity.IsDisabled"/>.</summary>
    public static bool? ReadStatus(string? status) => status switch
    {
        "enabled" => null,
        "disabled" => true,
        _ => throw MinioErrors.Invalid("The status is 'enabled' or 'disabled'."),
    };
}
