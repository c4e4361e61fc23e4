namespace Ambry.S3.Client;

/// <summary>
/// The ways in which servers fold the white space in a signed header. The specification speaks only of "spaces". Pure.
/// </summary>
internal static class HeaderFolding
{
    /// <summary>All of Unicode's, as MinIO and boto3 do; blanks and tabs; only blanks; none.</summary>
    private static readonly Func<string, string>[] All =
    [
        value => Fold(value, []),
        value => Fold(value, [' ', '\t']),
        value => Fold(value.Trim(' ', '\t'), [' ']),
        value => value.Trim(' ', '\t'),
    ];

    /// <summary>The ways that give a request different signatures, the likeliest first. Mostly there is one.</summary>
    public static IEnumerable<Func<string, string>> For(ClientRequest request) =>
        All.DistinctBy(fold => string.Join('\n', request.Headers.Select(header => fold(header.Value))));

    private static string Fold(string value, char[] spaces) =>
        string.Join(' ', value.Split(spaces, StringSplitOptions.RemoveEmptyEntries));
}
