namespace Ambry.Objects;

/// <summary>Ends work whose lease is lost. <see cref="WorkLease"/> turns it into a value.</summary>
public sealed class LeaseLostException() : Exception(Text)
{
    internal const string Text = "Another process took over the work.";
}
