using Ambry.Metadata.Sites;
using Ambry.Sites.Control;
using Ambry.Sites.Group;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Checks;

/// <summary>Compares the buckets and shared settings of this site with those of a peer. Stateless.</summary>
internal sealed class ControlComparison(SiteServices services, Membership membership)
{
    /// <summary>Changes arrive within a round trip, and each check reads all settings.</summary>
    private static readonly TimeSpan RecheckPause = TimeSpan.FromSeconds(1);

    /// <summary>Returns a line for each difference that all checks have found.</summary>
    public async Task<IReadOnlyList<string>> RunAsync(SiteClient peer, int rechecks, CancellationToken token)
    {
        var found = await CompareAsync(peer, token);
        for (int round = 0; round < rechecks && found.Count > 0; round++)
        {
            await services.DelayAsync(RecheckPause, token);
            found = [.. found.Intersect(await CompareAsync(peer, token))];
        }

        return found;
    }

    /// <summary>Sites keep the versions of a master key in different orders, so only its name counts.</summary>
    private static Dictionary<string, byte[]> ItemsOf(ControlPage page)
    {
        var items = page.Settings.Where(one => one.Value is not null).ToDictionary(
            one => $"the setting {one.Name}",
            one => one.Name.StartsWith(SharedNames.MasterKeyPrefix, StringComparison.Ordinal) ? [] : one.Value!);
        foreach (var (name, state) in page.Buckets.Where(one => one.State is not null))
        {
            items[$"the bucket {name}"] = BitConverter.GetBytes(state!.Created);
            foreach (var (setting, value) in state.Settings)
            {
                items[$"the setting {setting} of the bucket {name}"] = value;
            }
        }

        return items;
    }

    private async Task<List<string>> CompareAsync(SiteClient peer, CancellationToken token)
    {
        var request = new ControlRequest(Since: null, OfAll: true);
        var theirs = await peer.CallAsync(SiteCalls.Control, request, token);
        var own = await new ControlSource(services, membership).ReadAsync(caller: null, request, token);
        var (here, there) = (ItemsOf(own), ItemsOf(theirs));
        const string Restoring = "was restored or rolled back, and has not caught up";
        string?[] lines =
        [
            own.IsRestoring ? $"this site {Restoring}" : null,
            theirs.IsRestoring ? $"{peer.Name} {Restoring}" : null,
            .. here.Keys.Union(there.Keys).Order(StringComparer.Ordinal).Select(Describe),
        ];
        return [.. lines.OfType<string>()];

        string? Describe(string name) => !here.TryGetValue(name, out byte[]? one) ? $"{name}: missing here"
            : !there.TryGetValue(name, out byte[]? other) ? $"{name}: missing at {peer.Name}"
            : one.AsSpan().SequenceEqual(other) ? null
            : $"{name}: differs";
    }
}
