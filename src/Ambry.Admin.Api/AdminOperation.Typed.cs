using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>An operation with its types. <see cref="AdminCatalog"/> finds each one in a public static field.</summary>
public sealed class AdminOperation<TRequest, TResponse>(
    string route, string action, OperatorRight right, string summary)
    : AdminOperation(route, new OperatorAction(action, right), summary)
    where TRequest : class
    where TResponse : class
{
    public override Type RequestType => typeof(TRequest);

    public override Type ResponseType => typeof(TResponse);
}

/// <summary>The request of an operation that takes nothing.</summary>
public sealed record NoRequest;

/// <summary>A response of one line of plain text.</summary>
public sealed record TextLine(string Text);

/// <summary>A response of bytes, which are produced while the caller reads them. A failure aborts it.</summary>
/// <param name="WriteAsync">Called at most once, and not for a HEAD request.</param>
/// <param name="SizeBytes">Null when it is unknown in advance.</param>
public sealed record Download(Func<Stream, CancellationToken, Task> WriteAsync, long? SizeBytes = null)
{
    public static Download Of(ReadOnlyMemory<byte> bytes) =>
        new((target, token) => target.WriteAsync(bytes, token).AsTask(), bytes.Length);
}
