using Ambry.Access;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Sts;

/// <summary>The parameters and checks that both ways to assume a role share. Faults throw QueryException.</summary>
internal sealed class RoleRequest(QueryCall call)
{
    /// <summary>AWS's limit for a role that a role session assumes.</summary>
    private const int ChainedSecondsMax = 3600;

    private readonly int _seconds =
        call.Parameters.Integer("DurationSeconds", SessionRequest.SecondsMin, EntityRules.SessionSecondsMax)
        ?? IamRole.SessionSecondsDefault;

    public string Arn { get; } = SessionRequest.ReadArn(call.Parameters, "RoleArn");

    public string SessionName { get; } = call.Parameters.Required("RoleSessionName", 2, 64, QueryPatterns.Name);

    /// <summary>A misspelt or deleted role of a real account must not give the caller's wider rights.</summary>
    public static bool NamesAccount(QueryCall call, IamDirectory directory) =>
        call.Parameters["RoleArn"]?.Split(':') is [_, _, _, _, var number, ..]
        && directory.FindAccountByNumber(number) is not null;

    /// <summary>The account that the ARN names; null if there is none, or if it is disabled.</summary>
    public IamAccount? FindAccount(IamDirectory directory) => IamArn.TryParse(Arn) is { } arn
        ? directory.FindAccountByNumber(arn.Account) is { } found && !directory.IsDisabled(found.Owner.Id)
            ? found
            : null
        : throw new QueryException(
            QueryErrors.ValidationError, $"{Arn} is invalid: a role's ARN is arn:aws:iam::ACCOUNT:role/NAME");

    /// <summary>Asks the role's trust policy. Other accounts see a missing role as a refusal.</summary>
    /// <param name="actions">The call's action and the further ones that its parameters need.</param>
    public IamRole Authorize(Principal who, IamAccount? account, ConditionValues keys, IEnumerable<string> actions)
    {
        if (account?.FindByArn<IamRole>(Arn) is not { } role)
        {
            string? cause = account?.Owner.Id == who.Account ? "because the role does not exist" : null;
            throw QueryCall.Denied(who, call.Action, Arn, cause);
        }

        var tags = role.Tags.Select(tag => KeyValuePair.Create(tag.Key, tag.Value)).ToList();
        var facts = new Facts(account.Owner.Id)
        {
            Policy = role.TrustPolicy,
            Context = keys
                .With("sts:RoleSessionName", SessionName)
                .With("sts:DurationSeconds", $"{_seconds}")
                .With("aws:ResourceAccount", account.Owner.Number)
                .WithTags("aws:ResourceTag/", tags)
                .WithTags("iam:ResourceTag/", tags),
        };
        foreach (string action in actions)
        {
            call.Authorize(who, action, account.ArnOf(role), facts, askedArn: Arn);
        }

        return role;
    }

    public Session Start(SessionRequest request, IamAccount account, IamRole role, Session? earlier)
    {
        string? limit = _seconds > role.MaxSessionSeconds ? "MaxSessionDuration set for this role"
            : _seconds > ChainedSecondsMax && earlier?.Kind == SessionKind.Role
                ? "1 hour session limit for roles assumed by role chaining"
            : null;
        return limit is not null
            ? throw new QueryException(
                QueryErrors.ValidationError, $"The requested DurationSeconds exceeds the {limit}.")
            : request.Start(SessionKind.Role, account, call.Now, _seconds, earlier) with
            {
                Name = SessionName,
                RoleId = role.Id,
            };
    }
}
