using Ambry.Identity.Iam.Entities;

namespace Ambry.Identity.Iam;

/// <summary>The parts of an IAM entity's ARN.</summary>
/// <param name="Account">The account's number, or "aws".</param>
internal sealed record IamArn(string Account, EntityKind Kind, string Path, string Name)
{
    public const string BuiltInAccount = "aws";

    /// <summary>Accepts any service, in the partitions that clients derive from a region's name.</summary>
    public static bool IsArn(string text) =>
        text.Split(':', 6) is ["arn", "aws" or "aws-cn" or "aws-us-gov", _, _, _, _];

    public static IamArn? TryParse(string text)
    {
        if (!IsArn(text) || text.Split(':', 6) is not [_, _, "iam", "", var account, var resource]
            || resource.Split('/', 2) is not [var word, { Length: > 0 } rest]
            || EntityKind.All.FirstOrDefault(kind => kind.Word == word) is not { } kind)
        {
            return null;
        }

        int start = kind == EntityKind.Provider ? 0 : rest.LastIndexOf('/') + 1;
        return new IamArn(account, kind, "/" + rest[..start], rest[start..]);
    }
}
