namespace Ambry.Protocol;

/// <summary>The fragment of each blob that a replica of a coded partition holds.</summary>
/// <param name="Number">From 0. The data fragments come first.</param>
public readonly record struct FragmentId(ErasureCode Code, int Number)
{
    public bool IsValid => Code.IsValid && Number >= 0 && Number < Code.Width;

    public override string ToString() => $"fragment {Number} of {Code}";
}
