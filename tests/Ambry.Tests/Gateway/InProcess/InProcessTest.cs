using System.Text;
using Ambry.Access;
using Ambry.Gateway.InProcess;
using Ambry.S3.Errors;
using Ambry.Tests.Gateway.Authorization;

namespace Ambry.Tests.Gateway.InProcess;

/// <summary>Calls the gateway of an <see cref="AccessTest"/> without HTTP.</summary>
public abstract class InProcessTest : AccessTest
{
    private protected InProcessS3 S3 => World.Gateway.InProcess;

    /// <param name="lines">Separated by bars.</param>
    private protected static KeyValuePair<string, string>[] HeadersOf(string lines) =>
    [
        .. lines.Split('|', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split(": ", 2))
            .Select(pair => KeyValuePair.Create(pair[0], pair[1])),
    ];

    /// <summary>The status and the code of a refusal, as <see cref="AccessTest.Show"/> gives them; else "ok".</summary>
    private protected static async Task<string> OutcomeAsync(Task call)
    {
        try
        {
            await call;
            return "ok";
        }
        catch (S3Exception refusal)
        {
            return $"{refusal.Error.Status} {refusal.Error.Code}";
        }
    }

    private protected Requester As(string caller) =>
        Requester.Worker(caller == Anonymous ? Principal.Anonymous : World.Callers[caller]);

    private protected Task<WrittenVersion> WriteAsync(string caller, string key, string text, string headers = "")
    {
        var content = new MemoryStream(Encoding.UTF8.GetBytes(text));
        return S3.WriteAsync(As(caller), new("bucket", key, content) { Headers = HeadersOf(headers) }, default);
    }

    private protected async Task<string> ReadAsync(Requester who, ReadRequest read)
    {
        await using var opened = await S3.ReadAsync(who, read, default);
        using var copy = new MemoryStream();
        await opened.Content.CopyToAsync(copy);
        return Encoding.UTF8.GetString(copy.ToArray());
    }
}
