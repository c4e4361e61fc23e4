using System.Security.Cryptography;
using Ambry.Router;

namespace Ambry.Backup.Format;

/// <summary>
/// Reads extents in order, and holds one window of up to 4 MiB. With a hash, it withholds the last block unless all
/// bytes match it.
/// </summary>
internal sealed class ExtentReader(PackCache packs, IEnumerable<PackExtent> extents, string? sha256) : IBlobReader
{
    private readonly Queue<PackExtent> _following = new(extents);
    private readonly IncrementalHash? _hash =
        sha256 is null ? null : IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    private PackExtent _rest;
    private PackCache.Window? _window;

    public static IEnumerable<PackExtent> Slice(IReadOnlyList<PackExtent> extents, long offset, long length)
    {
        foreach (PackExtent extent in extents)
        {
            int skipped = (int)Math.Min(offset, extent.Length);
            int taken = (int)Math.Min(length, extent.Length - skipped);
            (offset, length) = (offset - skipped, length - taken);
            if (taken > 0)
            {
                yield return new PackExtent(extent.Pack, extent.Offset + skipped, taken);
            }
        }
    }

    /// <exception cref="BackupException">The target fails, or the bytes are damaged.</exception>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token)
    {
        if (_rest.Length == 0)
        {
            _window = null;
            if (!_following.TryDequeue(out _rest))
            {
                return default;
            }
        }

        if (_window?.Covers(_rest.Pack, _rest.Offset) != true)
        {
            _window = packs.Find(_rest);
            if (_window.Covers(_rest.Pack, _rest.Offset + _rest.Length - 1) && _following.TryPeek(out PackExtent next))
            {
                packs.Prefetch(next);
            }
        }

        ReadOnlyMemory<byte> block;
        try
        {
            block = await _window.ReadAsync(_rest, token);
        }
        catch (BackupException fault) when (fault.IsLoss)
        {
            packs.NoteDamage(_rest.Pack);
            throw;
        }

        _hash?.AppendData(block.Span);
        if (_hash is not null && block.Length == _rest.Length && _following.Count == 0
            && Convert.ToHexStringLower(_hash.GetHashAndReset()) != sha256)
        {
            throw BackupException.Damaged(BackupNames.OfPack(_rest.Pack), "an object in it differs from its SHA-256");
        }

        _rest = new PackExtent(_rest.Pack, _rest.Offset + block.Length, _rest.Length - block.Length);
        return block;
    }

    public ValueTask DisposeAsync()
    {
        _hash?.Dispose();
        return ValueTask.CompletedTask;
    }
}
