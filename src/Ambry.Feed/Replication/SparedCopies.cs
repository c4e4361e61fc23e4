using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Ambry.Metadata;

namespace Ambry.Feed.Replication;

/// <summary>
/// Remembers the copies by clients that deletions have left at destinations. Such a copy has the mark of its original,
/// so a repeated deletion would take it for that. Layout: docs/formats.md, "Targets". Stateless.
/// </summary>
internal static class SparedCopies
{
    private const string SettingName = "replication-spared";
    private const int CountMax = 10_000;

    /// <summary>Records the copies that stay, and returns the ids that no earlier attempt has spared.</summary>
    /// <exception cref="IOException">The record is not durable, so nothing may be deleted.</exception>
    public static async Task<List<string>> ExceptAsync(
        ReplicaDestination to, VersionIdentity version, List<string> ids, string[] staying, CancellationToken token)
    {
        ulong[] spared = [];
        MetadataError error = await to.Services.Metadata.Settings.UpdateAsync(SettingName, Add, token);
        return error == MetadataError.None
            ? ids.FindAll(id => !spared.Contains(HashOf(id)))
            : throw new IOException($"a client's copy at the destination cannot be noted: {error}");

        byte[]? Add(Setting? stored)
        {
            spared = stored is null ? [] : MemoryMarshal.Cast<byte, ulong>(stored.Value.Span).ToArray();
            ulong[] all = staying is [] ? spared : [.. spared.Union(staying.Select(HashOf)).TakeLast(CountMax)];
            return all is [] ? null : MemoryMarshal.AsBytes(all.AsSpan()).ToArray();
        }

        ulong HashOf(string id) =>
            BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes($"{version.ReferenceId:n} {to.Bucket} {id}")));
    }
}
