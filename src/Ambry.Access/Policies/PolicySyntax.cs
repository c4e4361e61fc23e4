namespace Ambry.Access.Policies;

/// <summary>The state of compiling one document. Not thread safe.</summary>
/// <param name="hasVariables">False for version 2008-10-17, in which ${…} is plain text.</param>
internal sealed class PolicySyntax(PolicyKind kind, bool hasVariables)
{
    public PolicyKind Kind => kind;

    public bool HasVariables => hasVariables;

    public bool ReadsObjectTags { get; private set; }

    /// <summary>Creates the key of a condition or a variable, and records its use.</summary>
    public ConditionKey Key(string text)
    {
        var key = new ConditionKey(text);
        ReadsObjectTags |= key.Name == "s3:existingobjecttag/";
        return key;
    }
}
