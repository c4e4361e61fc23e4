namespace Ambry.Access.Policies;

/// <summary>Ends the compilation of a document. <see cref="Policy"/> returns the message as a value.</summary>
internal sealed class MalformedPolicyException(string message) : Exception(message)
{
    private const int QuoteLengthMax = 120;

    /// <param name="cause">The user's text, which is shortened and reduced to printable ASCII.</param>
    public MalformedPolicyException(string message, string cause)
        : this($"{message}: {string.Concat(cause.Take(QuoteLengthMax).Select(c => c is >= ' ' and <= '~' ? c : '?'))}")
    {
    }
}
