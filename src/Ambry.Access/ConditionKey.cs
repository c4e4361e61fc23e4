using Ambry.Access.Policies;

namespace Ambry.Access;

/// <summary>The name of a request attribute that a condition or a variable reads. Immutable.</summary>
public sealed class ConditionKey
{
    public ConditionKey(string text)
    {
        Text = text;
        var end = text.IndexOf('/') + 1;
        var isTag = text.AsSpan(0, end).EndsWith("Tag/", StringComparison.OrdinalIgnoreCase);
        Name = (isTag ? text[..end] : text).ToLowerInvariant();
        Tag = isTag ? text[end..] : "";
        Actions = S3ConditionKeys.ActionsOf(Name);
    }

    /// <summary>The key as the policy writes it.</summary>
    public string Text { get; }

    /// <summary>The key in lower case. The name of a tag key ends with its slash: "aws:principaltag/".</summary>
    public string Name { get; }

    /// <summary>The part of a tag key after the slash; otherwise empty.</summary>
    public string Tag { get; }

    /// <summary>The S3 actions whose requests have this key; null for all.</summary>
    internal ActionSet? Actions { get; }

    /// <summary>Whether the resources of one request may have different values.</summary>
    internal bool MayVaryByResource => Name.StartsWith("s3:", StringComparison.Ordinal);

    internal bool IsAddress => Name == "aws:sourceip";

    /// <summary>Whether the key tells how a client has reached the server.</summary>
    internal bool IsOfConnection => Name is "aws:sourceip" or "aws:vpcsourceip" or "aws:sourcevpc" or "aws:sourcevpce"
        or "aws:referer" or "aws:useragent" or "s3:tlsversion" or "s3:authtype" or "s3:signatureversion";

    /// <summary>Finds the value of <see cref="Tag"/>. Case is ignored, but an exact match wins.</summary>
    public string? FindTag(IEnumerable<KeyValuePair<string, string>>? tags)
    {
        string? found = null;
        foreach (var (name, value) in tags ?? [])
        {
            if (name == Tag || (found is null && name.Equals(Tag, StringComparison.OrdinalIgnoreCase)))
            {
                found = value;
            }
        }

        return found;
    }
}
