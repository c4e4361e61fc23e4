namespace Ambry.Node.Local;

/// <summary>Finds the folders of a set that would fail together. Pure.</summary>
internal static class SharedDevices
{
    /// <summary>Returns each group of two nodes or more, in the order of the folders.</summary>
    public static IReadOnlyList<LocalNode[]> Of(IReadOnlyList<LocalNode> nodes)
    {
        List<LocalNode[]> groups = [];
        foreach (LocalNode node in nodes.Where(node => node.Device is not null))
        {
            List<LocalNode[]> linked = groups.FindAll(
                group => group.Any(other => other.Device!.Devices.Intersect(node.Device!.Devices).Any()));
            groups = [.. groups.Except(linked), [.. linked.SelectMany(group => group), node]];
        }

        return groups.FindAll(group => group.Length > 1);
    }

    /// <summary>One sentence for each group, without its full stop.</summary>
    public static IEnumerable<string> Describe(IReadOnlyList<LocalNode> nodes) => Of(nodes).Select(group =>
        $"{group.Length} folders are on one device, and count as one disk: "
        + string.Join(", ", group.Select(node => node.Folder)));
}
