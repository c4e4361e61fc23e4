using Ambry.Identity.Query;

namespace Ambry.Identity.AccessFile;

/// <summary>The access file is invalid, or does not fit the stored entities. The message never has a secret.</summary>
/// <param name="line">0 if the cause is the absence of something.</param>
internal sealed class AccessFileException(long line, string cause)
    : Exception(line > 0 ? $"line {line}: {cause}" : cause)
{
    /// <summary>Runs a step, and reports a violated IAM rule as a fault of a line.</summary>
    public static T At<T>(long line, Func<T> step)
    {
        try
        {
            return step();
        }
        catch (QueryException fault)
        {
            throw new AccessFileException(line, fault.Message);
        }
    }
}
