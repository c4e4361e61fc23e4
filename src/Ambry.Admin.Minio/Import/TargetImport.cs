using Ambry.Feed;
using Ambry.Feed.Targets;
using Ambry.Identity.Secrets;
using Ambry.Import.Setup;
using Ambry.Metadata.Feed;

namespace Ambry.Admin.Minio.Import;

/// <summary>
/// Stores MinIO's targets as if `mc` had made them here. One that was changed or removed here stays so. The digest of
/// its imported settings is sealed, because it covers secrets. One caller at a time.
/// </summary>
internal sealed class TargetImport(TargetHost host, OutboundSecrets digests)
{
    private TargetCatalog Catalog => host.Services.Catalog;

    /// <summary>Returns why the target does not follow MinIO's; null if it does, or need not.</summary>
    /// <param name="wanted">With its settings as variables.</param>
    public async Task<string?> FollowAsync(TargetDefinition wanted, CancellationToken token)
    {
        string name = $"{OutboundSecrets.Dispensable}import-target/{wanted.Name}";
        (string? imported, string there) = (await digests.TryFindAsync(name, token), DigestOf(wanted.Variables!));
        if (imported == there)
        {
            return null;
        }

        TargetDefinition? present = await Catalog.FindAsync(wanted.Name, token);
        string? here = present is null ? null : DigestOf(await Catalog.OpenAsync(present, token));
        string? fault = here == there ? null
            : here != imported ? "it was changed here and at MinIO"
            : await TryDefineAsync(wanted with { Minio = present?.Minio ?? wanted.Minio ?? new() }, token);
        if (fault is null)
        {
            await digests.PutAsync(name, there, token);
        }

        return fault is null ? null : $"MinIO's target {wanted.Name} is not imported: {fault}";
    }

    private static string DigestOf(TargetSettings settings) => CanonicalText.DigestOf(
        string.Join('\0', settings.Values.Select(pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal)));

    private async Task<string?> TryDefineAsync(TargetDefinition target, CancellationToken token)
    {
        if ((await Catalog.ListAsync(token)).Count(one => one.Name != target.Name) >= FeedReader.CountMax)
        {
            return $"a store has at most {FeedReader.CountMax} targets";
        }

        try
        {
            await TargetAddresses.CheckAsync(target.Variables!.Check(host.Services.TypeOf(target.Type)), token);
        }
        catch (FormatException fault)
        {
            return fault.Message;
        }

        // As its own predecessor, it keeps the id that imported versions name.
        await host.DefineAsync(target with { Variables = null }, target.Variables, former: target, token);
        return null;
    }
}
