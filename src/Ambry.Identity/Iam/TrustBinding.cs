using Ambry.Access.Policies;
using Ambry.Identity.Iam.Entities;

namespace Ambry.Identity.Iam;

/// <summary>Ties the principals of a trust policy to unique ids, so that a re-created name is not trusted.</summary>
internal static class TrustBinding
{
    /// <param name="findId">Returns the unique id of the user or role with exactly this ARN, or null.</param>
    /// <param name="earlier">The ids of the same policy text, whose accounts stay as they were bound.</param>
    /// <exception cref="Query.QueryException">A named account, user or role does not exist.</exception>
    public static SortedDictionary<string, string> Bind(
        PolicyDocument trust,
        IamDirectory directory,
        Func<string, string?> findId,
        IReadOnlyDictionary<string, string>? earlier = null)
    {
        Policy policy = trust.Compile(PolicyKind.Trust);
        Dictionary<string, string> generations = earlier is null
            ? policy.FindGenerations(directory)
            : earlier.Where(pair => !pair.Key.StartsWith("arn:", StringComparison.Ordinal)).ToDictionary();
        var ids = new SortedDictionary<string, string>(generations, StringComparer.Ordinal);
        foreach (string name in policy.NamedPrincipals)
        {
            if (directory.FindAccountByNumber(name) is null)
            {
                ids[name] = (SessionArn.TryParse(name) is { } session ? FindSessionId(session, name) : findId(name))
                    ?? throw IamErrors.Malformed($"Invalid principal in policy: {IamErrors.Quote(name)}");
            }
        }

        return ids;

        // The role may be new in this transaction, or have a path that only the directory knows.
        string? FindSessionId(SessionArn session, string arn) =>
            findId($"arn:aws:iam::{session.Account}:role/{session.Role}") is { } roleId
                ? session.IdUnder(roleId)
                : directory.FindPrincipal(arn)?.UniqueId;
    }

    /// <param name="own">The role's account, which may be newer than the directory's copy.</param>
    public static string? FindId(string arn, IamAccount own, IamDirectory directory)
    {
        string number = IamArn.TryParse(arn)?.Account ?? "";
        IamAccount? account = number == own.Owner.Number ? own : directory.FindAccountByNumber(number);
        return account?.FindByArn<IamIdentity>(arn) is { } found && account.ArnOf(found) == arn ? found.Id : null;
    }
}
