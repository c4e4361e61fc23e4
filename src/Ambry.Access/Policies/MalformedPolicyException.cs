namespace Ambry.Access.Policies;

/// <summary>Ends the compilation of a document. <see cref="Policy"/> returns the message as a value.</summary>
internal sealed class MalformedPolicyException(string message) : Exception(message)
{
    private const int QuoteLengthMax = 120;

    /// <param name="cause">The user's text, which is shortened and keeps only printable ASCII and letters.</param>
    public MalformedPolicyException(string message, string cause)
        : this($"{message}: {string.Concat(cause.Take(QuoteLengthMax).Select(c => IsShown(c) ? c : '?'))}")
    {
    }

    private static bool IsShown(char c) => c is >= ' ' and <= '~' || char.IsLetterOrDigit(c);
}
