using Ambry.Feed.Targets;

namespace Ambry.Feed.Brokers;

/// <summary>
/// Keeps secrets out of the faults of a client library, which may quote its settings or a reply. Thread safe.
/// </summary>
internal sealed class BrokerConnection(IEventTarget client, string?[] secrets) : IEventTarget
{
    /// <param name="package">The package to name if its assembly is missing, as in the embedded server.</param>
    public static async Task<IEventTarget> OpenAsync(string package, string?[] secrets, Func<Task<IEventTarget>> open)
    {
        try
        {
            return new BrokerConnection(await open(), secrets);
        }
        catch (FileNotFoundException fault) when (fault.FileName?.Contains("PublicKeyToken=") == true)
        {
            throw new IOException($"this target needs the package {package}, which the program does not reference");
        }
        catch (Exception fault) when (Quotes(fault, secrets))
        {
            throw Redact(fault, secrets);
        }
    }

    /// <summary>Disposes a client whose preparation fails.</summary>
    public static async Task<IEventTarget> PrepareAsync(IEventTarget client, Func<Task> prepare)
    {
        try
        {
            await prepare();
            return client;
        }
        catch
        {
            await client.DisposeAsync();
            throw;
        }
    }

    public async Task SendAsync(EventMessage message, CancellationToken token)
    {
        try
        {
            await client.SendAsync(message, token);
        }
        catch (Exception fault) when (Quotes(fault, secrets))
        {
            throw Redact(fault, secrets);
        }
    }

    public ValueTask DisposeAsync() => client.DisposeAsync();

    private static bool Quotes(Exception? fault, string?[] secrets) =>
        fault is not (null or OperationCanceledException or UnreceivedException)
        && (Hide(fault.Message, secrets) != fault.Message || Quotes(fault.InnerException, secrets));

    private static Exception Redact(Exception fault, string?[] secrets)
    {
        string cause = fault.GetBaseException().Message;
        string text = Hide(fault.Message.Contains(cause) ? fault.Message : $"{fault.Message} {cause}", secrets);
        return fault is RejectedException ? new RejectedException(text) : new IOException(text);
    }

    private static string Hide(string text, string?[] secrets) =>
        secrets.Aggregate(text, (rest, secret) => secret is null or "" ? rest : rest.Replace(secret, "(secret)"));
}
