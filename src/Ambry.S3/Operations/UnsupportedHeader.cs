using Ambry.S3.Errors;

namespace Ambry.S3.Operations;

/// <summary>A rule for a header that requests an unimplemented feature. Immutable.</summary>
/// <param name="Name">In lower case; a trailing '*' matches any suffix.</param>
/// <param name="Operations">The operations that the rule applies to; others ignore the header.</param>
/// <param name="Error">The error to return.</param>
public sealed record UnsupportedHeader(string Name, IReadOnlyList<S3OperationKind> Operations, S3Error Error)
{
    /// <summary>Values that need no unimplemented feature.</summary>
    public IReadOnlyList<string> Accepted { get; init; } = [];

    /// <summary>Overrides the error's default message.</summary>
    public string? Message { get; init; }

    /// <summary>The element of the error that holds the value, in place of ArgumentName and ArgumentValue.</summary>
    public string? ValueElement { get; init; }

    /// <summary>Passes for other headers and for accepted values.</summary>
    internal void Check(string name, string value)
    {
        if (value.Length == 0 || !Means(name) || Accepted.Contains(value))
        {
            return;
        }

        throw new S3Exception(Error, Message)
        {
            Extras = ValueElement is null
                ? [new("ArgumentName", name.ToLowerInvariant()), new("ArgumentValue", value)]
                : [new(ValueElement, value)],
        };
    }

    private bool Means(string name) => Name.EndsWith('*')
        ? name.AsSpan().StartsWith(Name.AsSpan()[..^1], StringComparison.OrdinalIgnoreCase)
        : name.Equals(Name, StringComparison.OrdinalIgnoreCase);
}
