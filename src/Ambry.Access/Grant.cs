namespace Ambry.Access;

/// <summary>
/// Proof that an action is authorized. Only <see cref="AccessRules.Decide"/> creates a grant, and the store requires
/// one for object access, so a forgotten check does not compile. Immutable.
/// </summary>
public sealed class Grant
{
    internal Grant(Ask ask)
    {
        Ask = ask;
    }

    public Ask Ask { get; }

    public override string ToString() => $"{Ask.Action} {Ask.Resource.Bucket}";
}
