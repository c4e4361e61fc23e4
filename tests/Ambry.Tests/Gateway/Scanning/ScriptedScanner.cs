using System.Text;
using Ambry.Gateway.Scanning;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Tests.Gateway.Scanning;

/// <summary>A connection to a scanner that answers a function of the bytes that it has received.</summary>
/// <param name="answer">Runs after each write. Null waits for more; after a text, the connection ends.</param>
internal sealed class ScriptedScanner(Func<string, Task<string?>> answer) : MemoryStream
{
    public const string ClamdEnd = "\0\0\0\0";

    private readonly TaskCompletionSource<MemoryStream> _answer =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Has the scanners clamd and icap, each with two connections, a limit of 1,000 bytes and 10 s.</summary>
    public static Scanners Create(TimeProvider time, Func<string, Task<string?>> answer) => new(
        new([new("clamd", new("clamd://a.test")), new("icap", new("icap://a.test/av"))], 1000, new(0, 0, 10), 2),
        (_, _) => new(new ScriptedScanner(answer)),
        time,
        NullLogger.Instance,
        () => null);

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await base.WriteAsync(buffer, cancellationToken);
        if (await answer(Encoding.Latin1.GetString(ToArray())) is { } text)
        {
            _answer.TrySetResult(new MemoryStream(Encoding.Latin1.GetBytes(text)));

            // A scanner that has answered reads no more.
            await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        }
    }

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        await (await _answer.Task.WaitAsync(cancellationToken)).ReadAsync(buffer[..3], cancellationToken);
}
