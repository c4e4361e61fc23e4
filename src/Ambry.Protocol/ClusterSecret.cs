using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Ambry.Protocol;

/// <summary>
/// A secret that authenticates cluster processes: the cluster secret, or the gateway secret derived from it, which
/// cannot authenticate a node. The proof is an HMAC over both sides' handshake messages; the secret is never sent.
/// Immutable; its text is never logged.
/// </summary>
public sealed class ClusterSecret
{
    /// <summary>The minimum length, so that a hand-written secret cannot be guessed.</summary>
    public const int LengthMin = 32;

    /// <summary>The length of a proof.</summary>
    public const int ProofLength = HMACSHA256.HashSizeInBytes;

    /// <summary>The most secrets accepted at once. A rotation needs two.</summary>
    public const int CountMax = 8;

    /// <summary>The size limit of a secrets file.</summary>
    public const int FileBytesMax = 16 * 1024;

    private const string GatewayMark = "gateway:";

    private readonly byte[] _key;

    private ClusterSecret(byte[] key, bool isForGateways)
    {
        _key = key;
        IsForGateways = isForGateways;
    }

    /// <summary>Whether this secret authenticates a peer as a gateway.</summary>
    public bool IsForGateways { get; }

    /// <summary>Generates the text of a new secret from 256 random bits.</summary>
    public static string NewText() => Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32));

    /// <summary>Parses a secrets file: one per line, ignoring empty lines and lines that begin with #.</summary>
    /// <param name="fault">The error, which never quotes the text; empty on success.</param>
    public static IReadOnlyList<ClusterSecret> Read(string text, out string fault)
    {
        string[] lines = [.. text.Split('\n').Select(line => line.Trim()).Where(line => line is not ("" or ['#', ..]))];
        ClusterSecret[] secrets = [.. lines.Select(Parse).OfType<ClusterSecret>()];
        fault = lines.Length switch
        {
            0 => "holds no secret",
            > CountMax => $"holds more than {CountMax} secrets",
            _ when secrets.Length < lines.Length =>
                $"holds a line that is no secret: {LengthMin} visible ASCII characters or more",
            _ => "",
        };
        return fault.Length == 0 ? secrets : [];
    }

    /// <summary>Derives the gateway secret deterministically.</summary>
    public ClusterSecret ForGateways() =>
        IsForGateways ? this : new ClusterSecret(HMACSHA256.HashData(_key, "ambry gateway 1"u8), isForGateways: true);

    /// <summary>Formats the gateway secret as a line of a secrets file.</summary>
    public string ToGatewayText() => GatewayMark + Base64Url.EncodeToString(ForGateways()._key);

    /// <summary>Writes the proof for a handshake transcript.</summary>
    public void Prove(ReadOnlySpan<byte> transcript, Span<byte> proof) => HMACSHA256.HashData(_key, transcript, proof);

    /// <summary>Verifies a proof in constant time.</summary>
    public bool IsProof(ReadOnlySpan<byte> transcript, ReadOnlySpan<byte> proof)
    {
        Span<byte> own = stackalloc byte[ProofLength];
        Prove(transcript, own);
        return CryptographicOperations.FixedTimeEquals(own, proof);
    }

    private static ClusterSecret? Parse(string line)
    {
        if (line.StartsWith(GatewayMark, StringComparison.Ordinal))
        {
            string rest = line[GatewayMark.Length..];
            return Base64Url.IsValid(rest, out int length) && length == ProofLength
                ? new ClusterSecret(Base64Url.DecodeFromChars(rest), isForGateways: true)
                : null;
        }

        return line.Length >= LengthMin && line.All(c => c is > ' ' and <= '~')
            ? new ClusterSecret(HMACSHA256.HashData(Encoding.ASCII.GetBytes(line), "ambry cluster 1"u8), false)
            : null;
    }
}
