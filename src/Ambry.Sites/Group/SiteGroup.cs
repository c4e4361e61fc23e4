namespace Ambry.Sites.Group;

/// <summary>
/// The sites of a group, and its primary. Sites exchange and merge their copies, so that a promotion or a removal
/// reaches all of them by any path. Immutable.
/// </summary>
/// <param name="Epoch">Rises with every promotion.</param>
/// <param name="PrimaryRestores">The primary's last restore when it became that.</param>
/// <param name="Members">By number, with the removed ones, whose numbers are never given again.</param>
internal sealed record SiteGroup(
    Guid Id, long Epoch, int Primary, int PrimaryRestores, IReadOnlyList<SiteMember> Members)
{
    public const int SitesMax = 8;

    public SiteMember? Find(int number) => Members.FirstOrDefault(one => one.Number == number);

    public IEnumerable<SiteMember> Present() => Members.Where(one => !one.IsRemoved);

    public SiteGroup With(SiteMember member) => this with
    {
        Members = [.. Members.Where(one => one.Number != member.Number).Append(member).OrderBy(one => one.Number)],
    };

    /// <summary>Of two promotions during one cut, that of the site with the higher number holds.</summary>
    public SiteGroup Merge(SiteGroup other)
    {
        if (other.Id != Id)
        {
            throw new SiteRefusedException("the site belongs to another group");
        }

        bool isNewer =
            (other.Epoch, other.Primary, other.PrimaryRestores).CompareTo((Epoch, Primary, PrimaryRestores)) > 0;
        var members = Members.Concat(other.Members).GroupBy(one => one.Number).OrderBy(same => same.Key).Select(
            same => same.OrderBy(one => one.IsRemoved).ThenBy(one => one.Revision)
                .ThenBy(one => one.Fingerprint + string.Join(' ', one.Addresses), StringComparer.Ordinal).Last());
        return (isNewer ? other : this) with { Members = [.. members] };
    }
}

/// <param name="Fingerprint">Of the certificate that all its gateways present.</param>
/// <param name="Addresses">At least one; the newest is first.</param>
/// <param name="Revision">Rises with each change of the addresses.</param>
internal sealed record SiteMember(
    int Number, string Name, string Fingerprint, IReadOnlyList<string> Addresses, int Revision, bool IsRemoved);
