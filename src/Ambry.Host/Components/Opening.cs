using Ambry.Configuration;

namespace Ambry.Host.Components;

/// <summary>Opens a folder's components. On failure, closes them all and reports a one-line reason.</summary>
internal static class Opening
{
    /// <exception cref="StartupException">The folder is unusable, or its contents cannot be opened.</exception>
    public static async Task<T> RunAsync<T>(
        T node, Func<T, CancellationToken, Task> open, string folder, CancellationToken token)
        where T : IAsyncDisposable
    {
        try
        {
            await open(node, token);
            return node;
        }
        catch (Exception fault)
        {
            await node.DisposeAsync();
            if (fault is StartupException || token.IsCancellationRequested)
            {
                throw;
            }

            throw new StartupException(
                fault is IOException or UnauthorizedAccessException
                    ? $"{folder} cannot be used: {fault.Message}"
                    : $"{folder} does not open ({fault.GetType().Name}): {fault.Message}",
                fault);
        }
    }
}
