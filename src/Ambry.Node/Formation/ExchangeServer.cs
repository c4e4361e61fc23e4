using System.Net;

namespace Ambry.Node.Formation;

/// <summary>
/// The answering side of the exchanges. A caller sends its share and gets one, then sends a sealed request and gets a
/// sealed reply. An exchange takes one request, so a replay is refused and a wrong guess ends it. The rates bound the
/// work and the memory that strangers can cause. Thread safe: <c>_lock</c> guards the tables.
/// </summary>
internal sealed class ExchangeServer(RootKeyExchange exchange, TimeProvider time)
{
    /// <summary>Requests are a few words of JSON.</summary>
    public const int MessageBytesMax = 4096;

    /// <summary>An exchange costs about a millisecond. A waiting machine begins one a second with each peer.</summary>
    public const int PerSecondMax = 200;

    /// <summary>Leaves room for the peers while one address floods; enough for many processes on a host.</summary>
    public const int PerAddressAndSecondMax = 50;

    /// <summary>Of one address in each <see cref="Life"/>. Its further requests are refused unread.</summary>
    public const int WrongGuessesMax = 5;

    /// <summary>An exchange is forgotten after one to two of these.</summary>
    public static readonly TimeSpan Life = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _begun = [];
    private readonly Dictionary<string, int> _wrong = [];
    private Dictionary<string, ExchangeKeys> _open = [];
    private Dictionary<string, ExchangeKeys> _older = [];
    private long _secondStart = time.GetTimestamp();
    private long _openStart = time.GetTimestamp();
    private int _begunTotal;

    /// <param name="source">The caller's address.</param>
    /// <param name="answer">Returns the reply to the request of a caller that has the root keys.</param>
    public async Task<ExchangeMessage> AnswerAsync(string source, byte[] message, Func<byte[], Task<byte[]>> answer)
    {
        if (message.Length <= RootKeyExchange.ShareBytes)
        {
            return Begin(source, message);
        }

        if (Take(Convert.ToHexString(message, 0, RootKeyExchange.ShareBytes)) is not { } keys)
        {
            return new(HttpStatusCode.Gone, []);
        }

        return Open(source, keys, message.AsSpan(RootKeyExchange.ShareBytes)) is { } request
            ? new(HttpStatusCode.OK, keys.SealReply(await answer(request)))
            : new(HttpStatusCode.Forbidden, []);
    }

    /// <summary>Opens the request under the lock, so that parallel guesses gain nothing.</summary>
    private byte[]? Open(string source, ExchangeKeys keys, ReadOnlySpan<byte> box)
    {
        lock (_lock)
        {
            int wrong = _wrong.GetValueOrDefault(source);
            byte[]? request = wrong < WrongGuessesMax ? keys.OpenRequest(box) : null;
            if (request is null)
            {
                _wrong[source] = wrong + 1;
            }

            return request;
        }
    }

    private ExchangeMessage Begin(string source, byte[] share)
    {
        if (!TryAdmit(source))
        {
            return new(HttpStatusCode.TooManyRequests, []);
        }

        using RootKeyExchange.Side side = exchange.Begin(isCaller: false);
        if (side.Finish(share) is not { } keys)
        {
            return new(HttpStatusCode.BadRequest, []);
        }

        lock (_lock)
        {
            ExpireLocked();
            _open[Convert.ToHexString(side.Share)] = keys;
        }

        return new(HttpStatusCode.OK, side.Share);
    }

    private bool TryAdmit(string source)
    {
        lock (_lock)
        {
            if (time.GetElapsedTime(_secondStart) >= TimeSpan.FromSeconds(1))
            {
                _begun.Clear();
                (_secondStart, _begunTotal) = (time.GetTimestamp(), 0);
            }

            int count = _begun.GetValueOrDefault(source);
            if (count >= PerAddressAndSecondMax || _begunTotal >= PerSecondMax)
            {
                return false;
            }

            _begun[source] = count + 1;
            _begunTotal++;
            return true;
        }
    }

    private ExchangeKeys? Take(string id)
    {
        lock (_lock)
        {
            ExpireLocked();
            return _open.Remove(id, out ExchangeKeys? keys) || _older.Remove(id, out keys) ? keys : null;
        }
    }

    private void ExpireLocked()
    {
        TimeSpan age = time.GetElapsedTime(_openStart);
        if (age >= Life)
        {
            _wrong.Clear();
            (_older, _open, _openStart) = (age < 2 * Life ? _open : [], [], time.GetTimestamp());
        }
    }
}

/// <summary>The answer to one message of an exchange.</summary>
internal sealed record ExchangeMessage(HttpStatusCode Status, byte[] Body);
