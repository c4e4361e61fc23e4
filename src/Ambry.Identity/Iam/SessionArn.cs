namespace Ambry.Identity.Iam;

/// <summary>The parts of a role session's ARN, which lacks the role's path.</summary>
/// <param name="Account">The account's number.</param>
internal sealed record SessionArn(string Account, string Role, string Session)
{
    public static SessionArn? TryParse(string text) =>
        text.Split(':', 6) is ["arn", "aws", "sts", "", var account, var resource]
        && resource.Split('/') is ["assumed-role", var role, var session]
            ? new SessionArn(account, role, session)
            : null;

    /// <summary>The value of aws:userid for this session.</summary>
    public string IdUnder(string roleId) => $"{roleId}:{Session}";
}
