using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;
using System.Text;

namespace Ambry.Node.Formation;

/// <summary>
/// A password-authenticated key exchange on the root keys: SPEKE on P-256, which is Diffie-Hellman with a generator
/// that is derived from the password. A recorded exchange allows no guess of the password, and taking part in one
/// allows a single guess. Immutable, thread safe. Layout: docs/formats.md, "Cluster formation".
/// </summary>
internal sealed class RootKeyExchange
{
    /// <summary>A share is the x coordinate of a point, which is all that Diffie-Hellman needs.</summary>
    public const int ShareBytes = 32;

    private static readonly BigInteger Prime =
        ParseHex("ffffffff00000001000000000000000000000000ffffffffffffffffffffffff");

    private static readonly BigInteger CurveB =
        ParseHex("5ac635d8aa3a93e7b3ebbd55769886bc651d06b0cc53b0f63bce3c3e27d2604b");

    private readonly ECParameters _generator;

    /// <remarks>
    /// The search's duration depends on the keys, so it runs once, and never for a request. Half of all numbers are the
    /// x coordinate of a point.
    /// </remarks>
    public RootKeyExchange(string accessKey, string secretKey)
    {
        byte[] password = Encoding.UTF8.GetBytes($"{accessKey.Length}:{accessKey}{secretKey}");
        ECParameters? found = null;
        for (int attempt = 0; found is null; attempt++)
        {
            byte[] label = Encoding.ASCII.GetBytes($"ambry formation 1 generator {attempt}");
            found = FindPoint(HMACSHA256.HashData(password, label));
        }

        _generator = found.Value;
    }

    /// <summary>Begins one side of an exchange, with a new private key.</summary>
    public Side Begin(bool isCaller) => new(_generator, isCaller);

    /// <summary>Null unless the curve has a point with this x. Every point of P-256 generates the group.</summary>
    private static ECParameters? FindPoint(ReadOnlySpan<byte> share)
    {
        var x = new BigInteger(share, isUnsigned: true, isBigEndian: true);
        BigInteger square = ((x * x * x) - (3 * x) + CurveB) % Prime;
        BigInteger y = BigInteger.ModPow(square, (Prime + 1) / 4, Prime);
        if (share.Length != ShareBytes || x >= Prime || y * y % Prime != square)
        {
            return null;
        }

        byte[] padded = new byte[ShareBytes];
        y.TryWriteBytes(
            padded.AsSpan(ShareBytes - y.GetByteCount(isUnsigned: true)), out _, isUnsigned: true, isBigEndian: true);
        return new ECParameters
        {
            Curve = ECCurve.NamedCurves.nistP256,
            Q = new ECPoint { X = share.ToArray(), Y = padded },
        };
    }

    private static BigInteger ParseHex(string digits) => BigInteger.Parse("0" + digits, NumberStyles.HexNumber);

    /// <summary>One side of one exchange. Not thread safe.</summary>
    internal sealed class Side : IDisposable
    {
        private readonly ECDiffieHellman _key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        private readonly bool _isCaller;

        public Side(ECParameters generator, bool isCaller)
        {
            _isCaller = isCaller;
            Share = Multiply(generator);
        }

        /// <summary>The bytes to send to the other side.</summary>
        public byte[] Share { get; }

        /// <summary>Null for an invalid share. With other root keys, the other side gets other keys.</summary>
        public ExchangeKeys? Finish(ReadOnlySpan<byte> other) => FindPoint(other) is { } point
            ? new ExchangeKeys(Multiply(point), _isCaller ? [.. Share, .. other] : [.. other, .. Share])
            : null;

        public void Dispose() => _key.Dispose();

        private byte[] Multiply(ECParameters point)
        {
            using var imported = ECDiffieHellman.Create(point);
            using ECDiffieHellmanPublicKey key = imported.PublicKey;
            return _key.DeriveRawSecretAgreement(key);
        }
    }
}
