namespace Ambry.S3.Auth;

/// <summary>The Credential of a signature: access key, then date, region, service and terminator.</summary>
internal readonly record struct CredentialScope(
    string AccessKey, string Date, string Region, string Service, string Terminator)
{
    public const string S3Service = "s3";
    public const string Aws4Request = "aws4_request";

    /// <summary>Parses from the right, because an access key may contain slashes.</summary>
    /// <param name="mayLackRegion">MinIO's clients sign with an empty region unless they are given one.</param>
    public static bool TryParse(ReadOnlySpan<char> credential, out CredentialScope scope, bool mayLackRegion = false)
    {
        scope = default;
        var rest = credential;
        if (!TryTakeLast(ref rest, out var terminator) || !TryTakeLast(ref rest, out var service)
            || !(TryTakeLast(ref rest, out var region) || mayLackRegion)
            || !TryTakeLast(ref rest, out var date) || rest.IsEmpty)
        {
            return false;
        }

        scope = new CredentialScope(
            rest.ToString(),
            date.ToString(),
            region.ToString(),
            service is S3Service ? S3Service : service.ToString(),
            terminator is Aws4Request ? Aws4Request : terminator.ToString());
        return true;
    }

    public bool HasWellFormedDate => AmzDate.TryParseDay(Date, out _);

    /// <summary>The scope as in the string to sign, without the access key.</summary>
    public override string ToString() => $"{Date}/{Region}/{Service}/{Terminator}";

    /// <summary>Writes the scope without allocating a string.</summary>
    public void Write(PooledText output)
    {
        output.Write(Date);
        output.Write("/"u8);
        output.Write(Region);
        output.Write("/"u8);
        output.Write(Service);
        output.Write("/"u8);
        output.Write(Terminator);
    }

    /// <summary>Removes the segment after the last slash; false when it is missing or empty.</summary>
    private static bool TryTakeLast(ref ReadOnlySpan<char> text, out ReadOnlySpan<char> last)
    {
        var slash = text.LastIndexOf('/');
        last = text[(slash + 1)..];
        text = slash < 0 ? [] : text[..slash];
        return slash >= 0 && !last.IsEmpty;
    }
}
