using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Ambry.ClusterMap;

namespace Ambry.Node.Cluster;

/// <summary>Lets two processes compare their maps without sending one. Thread safe.</summary>
internal static class MapHash
{
    private static readonly ConditionalWeakTable<ClusterLayout, byte[]> Answers = [];

    /// <summary>Travels in the audit message. An earlier release refuses it.</summary>
    public static ReadOnlySpan<byte> Request => """{"mapHash":true}"""u8;

    public static byte[] AnswerFor(ClusterLayout layout) => Answers.GetValue(
        layout, static map => Encoding.ASCII.GetBytes($"\"{Convert.ToHexString(SHA256.HashData(map.ToJson()))}\""));
}
