namespace Ambry.Access.Policies;

/// <summary>The fixed parts of Amazon Resource Names.</summary>
internal static class Arns
{
    public const string S3Prefix = "arn:aws:s3:::";

    private const int AccountNumberLength = 12;

    public static string RootOf(string accountNumber) => $"arn:aws:iam::{accountNumber}:root";

    public static bool IsAccountNumber(string text) =>
        text.Length == AccountNumberLength && text.All(char.IsAsciiDigit);

    /// <summary>Clients derive the partition from the region name; this store has only one partition.</summary>
    public static string Normalize(string arn) =>
        arn.Split(':', 3) is ["arn", "aws-cn" or "aws-us-gov", var rest] ? "arn:aws:" + rest : arn;
}
