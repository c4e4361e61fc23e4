using Ambry.Protocol;

namespace Ambry.Sites.Transport;

/// <summary>
/// The body of another site's response. Dispose does not wait: the HTTP client reads a short rest in the background to
/// keep the connection, and closes it otherwise. One reader at a time.
/// </summary>
internal sealed class SiteAnswerStream(string address, HttpResponseMessage response, Stream body) : ForwardStream
{
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        try
        {
            return await body.ReadAsync(buffer, cancellationToken);
        }
        catch (Exception fault) when (LinkFaults.IsOfTransport(fault))
        {
            throw LinkFaults.Translate(address, fault, cancellationToken);
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            response.Dispose();
        }

        base.Dispose(disposing);
    }
}
