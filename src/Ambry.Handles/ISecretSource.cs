using Microsoft.Extensions.Logging;

namespace Ambry.Handles;

/// <summary>Secrets that an operator can replace while the process runs. Thread safe.</summary>
internal interface ISecretSource
{
    IReadOnlyList<string> Current { get; }

    /// <summary>Reloads the secrets when that is due. Returns the same list as long as they are unchanged.</summary>
    ValueTask<IReadOnlyList<string>> FindAsync(ILogger logger, CancellationToken token);
}
