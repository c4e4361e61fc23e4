using System.Text;

namespace Ambry.S3.Requests;

/// <summary>The names of the parameters that every presigned URL of Signature Version 4 has. Pure.</summary>
internal static class PresignedNames
{
    public const int Algorithm = 0;
    public const int Credential = 1;
    public const int Date = 2;
    public const int Expires = 3;
    public const int SignedHeaders = 4;
    public const int Signature = 5;
    public const int Count = 6;

    private static readonly string[] Names =
    [
        "X-Amz-Algorithm", "X-Amz-Credential", "X-Amz-Date", "X-Amz-Expires", "X-Amz-SignedHeaders", "X-Amz-Signature",
    ];

    /// <summary>The index of a name in any case; -1 for another name.</summary>
    public static int IndexOf(ReadOnlySpan<char> name) =>
        CandidateFor(name) is >= 0 and var index && Ascii.EqualsIgnoreCase(name, Names[index]) ? index : -1;

    /// <summary>The same text without an allocation; null for another name or case.</summary>
    public static string? Find(ReadOnlySpan<char> name) =>
        CandidateFor(name) is >= 0 and var index && name.SequenceEqual(Names[index]) ? Names[index] : null;

    private static int CandidateFor(ReadOnlySpan<char> name) => name.Length switch
    {
        10 => Date,
        13 => Expires,
        15 => name[^1] is 'm' or 'M' ? Algorithm : Signature,
        16 => Credential,
        19 => SignedHeaders,
        _ => -1,
    };
}
