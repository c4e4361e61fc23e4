using System.Text;
using Ambry.S3.Errors;
using Ambry.S3.Requests;

namespace Ambry.S3.Conditions;

/// <summary>
/// x-amz-rename-source, escaped once: a key, as the aws CLI sends it, or "/bucket/key" in the same bucket, as file
/// systems over S3 do. Unlike in a copy source, '+' is literal: no known client uses it for a space.
/// </summary>
public static class RenameSource
{
    public const string HeaderName = "x-amz-rename-source";

    /// <summary>The key that is renamed: valid UTF-8, 1 to 1,024 bytes, not normalised.</summary>
    /// <exception cref="S3Exception">InvalidArgument, KeyTooLongError.</exception>
    public static ReadOnlyMemory<byte> ParseKey(string? value, string bucket)
    {
        var raw = value ?? "";
        var key = CopySource.TryDecode(raw, plusIsSpace: false);
        if (key is not null && raw.StartsWith('/'))
        {
            var inBucket = Encoding.UTF8.GetBytes($"/{bucket}/");
            key = key[(key.AsSpan().StartsWith(inBucket) ? inBucket.Length : 1)..];
        }

        if (key is not { Length: > 0 })
        {
            throw new S3Exception(S3Errors.InvalidArgument, "Rename source must name a key of this bucket")
            {
                Extras = [new("ArgumentName", HeaderName), new("ArgumentValue", raw)],
            };
        }

        return key.Length <= S3Target.KeyLengthMaxBytes ? key : throw new S3Exception(S3Errors.KeyTooLongError);
    }
}
