using System.Net;

namespace Ambry.Node.Formation;

/// <summary>The calling side of an exchange; see <see cref="ExchangeServer"/>. Stateless.</summary>
internal static class ExchangeClient
{
    /// <summary>Returns the reply of a machine that has the same root keys.</summary>
    /// <param name="send">Carries one message to the machine.</param>
    /// <exception cref="IOException">The exchange failed. The message continues a sentence about the machine.
    /// </exception>
    public static async Task<byte[]> CallAsync(
        RootKeyExchange exchange, byte[] request, Func<byte[], Task<ExchangeMessage>> send)
    {
        using RootKeyExchange.Side side = exchange.Begin(isCaller: true);
        byte[] share = Require(await send(side.Share));
        ExchangeKeys keys = side.Finish(share) ?? throw new IOException("sent an invalid key share");
        return keys.OpenReply(Require(await send([.. share, .. keys.SealRequest(request)])))
            ?? throw new IOException("did not prove that it has the root keys");
    }

    private static byte[] Require(ExchangeMessage answer) => answer.Status switch
    {
        HttpStatusCode.OK => answer.Body,
        HttpStatusCode.Forbidden => throw new IOException("has other root keys"),
        HttpStatusCode.TooManyRequests => throw new IOException("gets too many requests to join"),
        HttpStatusCode.Gone => throw new IOException("has restarted, or the exchange took too long"),
        _ => throw new IOException($"answers with HTTP status {(int)answer.Status}"),
    };
}
