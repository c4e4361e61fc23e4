using Ambry.Sites.Wire;

namespace Ambry.Sites.Group;

/// <summary>The fingerprints of the secrets that the group had when it removed a site. Immutable.</summary>
internal sealed record KnownSecrets(IReadOnlyList<long> Fingerprints)
{
    /// <summary>Fills two thirds of a setting.</summary>
    private const int CountMax = 200_000;

    /// <summary>Precedes the removal, which cannot be repeated after an interruption.</summary>
    public static async ValueTask RecordAsync(SiteServices services, SiteMember site, CancellationToken token)
    {
        var known = new KnownSecrets([.. (await services.Secrets.ListFingerprintsAsync(token)).Values.Take(CountMax)]);
        await services.ChangeAsync(SettingOf(site), SiteJson.Default.KnownSecrets, _ => known, token);
    }

    /// <summary>By the name of each removed site, the settings whose secrets have not changed since.</summary>
    public static async ValueTask<ILookup<string, string>> ListAsync(
        SiteServices services, SiteGroup group, CancellationToken token)
    {
        IReadOnlyDictionary<string, long>? present = null;
        HashSet<(string Site, string Setting)> found = [];
        foreach (var site in group.Members.Where(one => one.IsRemoved))
        {
            if (await services.FindAsync(SettingOf(site), SiteJson.Default.KnownSecrets, token) is { } known)
            {
                present ??= await services.Secrets.ListFingerprintsAsync(token);
                found.UnionWith(
                    present.IntersectBy(known.Fingerprints, one => one.Value).Select(one => (site.Name, one.Key)));
            }
        }

        return found.ToLookup(one => one.Site, one => one.Setting);
    }

    private static string SettingOf(SiteMember site) => FormattableString.Invariant($"site/known/{site.Number}");
}
