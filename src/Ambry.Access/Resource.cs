using System.Text;
using Ambry.Access.Policies;

namespace Ambry.Access;

/// <summary>The target of an action.</summary>
/// <param name="Bucket">Null for the store as a whole, and for a resource of another service.</param>
/// <param name="Key">Empty for the bucket itself.</param>
public readonly record struct Resource(string? Bucket, ReadOnlyMemory<byte> Key)
{
    public static readonly Resource Store;

    internal int ArnLengthMax => Arns.S3Prefix.Length + (Bucket?.Length ?? 0) + 1 + Key.Length;

    /// <summary>A resource outside S3. The key holds its ARN, which keeps every grant small.</summary>
    public static Resource OfArn(string arn) => new(null, Encoding.UTF8.GetBytes(arn));

    public string ToArn() => WriteArn(new char[ArnLengthMax]).ToString();

    internal ReadOnlySpan<char> WriteArn(Span<char> buffer)
    {
        var length = 0;
        if (Bucket is not null || Key.IsEmpty)
        {
            buffer.TryWrite($"{Arns.S3Prefix}{Bucket ?? "*"}{(Key.IsEmpty ? "" : "/")}", out length);
        }

        return buffer[..(length + Encoding.UTF8.GetChars(Key.Span, buffer[length..]))];
    }
}
