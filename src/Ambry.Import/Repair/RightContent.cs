using System.Security.Cryptography;
using Ambry.Import.Copying;
using Ambry.Import.Drives;
using Ambry.Import.Sources;

namespace Ambry.Import.Repair;

/// <summary>
/// Looks for the right bytes of one version: on MinIO's drives, or in its own bytes in another order. Thread safe.
/// </summary>
internal sealed class RightContent(ImportServices services, MisreadScope scope, StoredContent stored)
{
    /// <summary>As an import names them.</summary>
    public string[] Drives { get; } =
        [.. scope.Origins.Select(origin => MisreadScope.DrivesOf(origin, services.Sources.Own)!)];

    /// <summary>Parts of the usual sizes end at a block, so a guess also fits the blocks of a single piece.</summary>
    public long[] Parts { get; } =
        ContentDigests.FindParts(stored.Version.ETag, stored.Version.SizeBytes, stored.Version.Parts).Sizes;

    /// <summary>The store may have started without some of MinIO's drives. Blocks.</summary>
    private int WidthMax => Drives is [OwnDrives.Name] && services.Sources.Own is { } own
        ? own.Paths.Max(path => Drive.TryOpen(path, out _)?.Sets[0].Length ?? own.Paths.Count)
        : ShiftSearch.WidthMax;

    /// <summary>Returns null if these drives do not have it.</summary>
    public async Task<SourceObject?> OpenOriginalAsync(string drives, CancellationToken token)
    {
        using IImportSource source = services.Sources.Open(new(OwnDrives.Name, drives), keys: null, isPatient: false);
        var bucket = new SourceBucket(stored.First.Bucket.Name, HasVersions: true, false, false);
        SourceVersion? original = (await source.ListKeyAsync(bucket, stored.First.Key, token)).FirstOrDefault(one =>
            one.Obstacle is null && (one.ETag, one.SizeBytes) == (stored.Version.ETag, stored.Version.SizeBytes));
        return original is null ? null : await source.OpenAsync(bucket, original, withContent: true, token);
    }

    /// <inheritdoc cref="ShiftSearch.FindAsync"/>
    public Task<(FragmentShift Shift, int Guess)?> FindOrderAsync(CancellationToken token) =>
        new ShiftSearch(stored.Version.ETag, Parts, stored.OpenAsync)
            .FindAsync($"{stored.First.Bucket.Name}/{stored.First.Key}", WidthMax, token);

    /// <summary>Whether the original has other bytes, or, without one, another order fits the ETag.</summary>
    public async Task<bool> DiffersAsync(CancellationToken token)
    {
        foreach (string drives in Drives)
        {
            if (await TryHashOriginalAsync(drives, token) is { } original)
            {
                await using Stream bytes = await stored.OpenAsync(token);
                return !(await SHA256.HashDataAsync(bytes, token)).SequenceEqual(original);
            }
        }

        return await FindOrderAsync(token) is not null;
    }

    private async Task<byte[]?> TryHashOriginalAsync(string drives, CancellationToken token)
    {
        try
        {
            await using SourceObject? original = await OpenOriginalAsync(drives, token);
            return original is null ? null : await SHA256.HashDataAsync(original.Content, token);
        }
        catch (SourceException fault) when (fault.Fault != SourceFault.Unavailable)
        {
            // The drives may be gone for good, and that must not refuse right content.
            return null;
        }
    }
}
