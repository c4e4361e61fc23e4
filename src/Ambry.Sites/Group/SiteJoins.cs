using System.Security.Cryptography;
using Ambry.Metadata.Sites;
using Ambry.Objects;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Group;

/// <summary>
/// Both sides of adding a site. Every step can be repeated after an interruption. A refusal is a
/// <see cref="SiteRefusedException"/>. Thread safe.
/// </summary>
public sealed class SiteJoins
{
    private const int NameLengthMax = 32;

    private static readonly TimeSpan InvitationLife = TimeSpan.FromHours(24);

    private readonly SiteServices _services;
    private readonly Membership _membership;

    internal SiteJoins(SiteServices services, Membership membership) =>
        (_services, _membership) = (services, membership);

    private string Address => (_services.Refusal is null ? _services.Link.Address : null)
        ?? throw new SiteRefusedException(
            _services.Refusal ?? "this process has no site listener: start it with --site-listen HOST:PORT");

    /// <summary>
    /// Returns an invitation for one site. The first one founds the group, with this site as its primary.
    /// </summary>
    /// <param name="ownName">This site's name if the call founds the group.</param>
    public async ValueTask<string> InviteAsync(string name, string ownName, CancellationToken token)
    {
        (name, string address) = (CheckName(name), Address);
        var view = await _membership.FindAsync(token) ?? await FoundAsync(CheckName(ownName), name, token);
        CheckRoom(view, name);
        string secret = $"{_services.Ids.NextId():n}{_services.Ids.NextId():n}";
        var open = new OpenInvitation(Invitation.HashOf(secret), _services.Time.GetUtcNow() + InvitationLife);
        await _services.ChangeAsync(OpenInvitation.SettingOf(name), SiteJson.Default.OpenInvitation, _ => open, token);
        return new Invitation(name, secret, view.Self.Fingerprint, [address]).Format();
    }

    /// <summary>The invitations of this site that can still admit a store, with their ends.</summary>
    public async ValueTask<IReadOnlyList<(string Name, DateTimeOffset Expires)>> ListAsync(CancellationToken token)
    {
        var members = (await _membership.FindAsync(token))?.Group.Members ?? [];
        return
        [
            .. from setting in await _services.Metadata.Settings.ListAsync(OpenInvitation.Prefix, token)
               let open = SiteJson.Read(setting.Value.Span, SiteJson.Default.OpenInvitation)
               where open.Expires > _services.Time.GetUtcNow() && members.All(one => one.Fingerprint != open.UsedBy)
               select (setting.Name[OpenInvitation.Prefix.Length..], open.Expires),
        ];
    }

    /// <summary>Returns false if no invitation of that name is open.</summary>
    public async ValueTask<bool> TryWithdrawAsync(string name, CancellationToken token)
    {
        name = CheckName(name);
        if ((await ListAsync(token)).All(open => open.Name != name))
        {
            return false;
        }

        string? usedBy = null;
        await _services.ChangeAsync(OpenInvitation.SettingOf(name), SiteJson.Default.OpenInvitation, Remove, token);
        return usedBy is null ? true : throw new SiteRefusedException(
            "the invitation is withdrawn, but a store had begun to join with it; remove it if 'site status' lists it");

        OpenInvitation? Remove(OpenInvitation? open)
        {
            usedBy = open?.UsedBy;
            return null;
        }
    }

    /// <summary>Makes this empty store a site of the group that invited it. Returns its name.</summary>
    public async ValueTask<string> JoinAsync(string text, CancellationToken token)
    {
        var (invitation, address) = (Invitation.Parse(text), Address);
        if (await _membership.FindAsync(token) is { } view)
        {
            return view.Self.Name == invitation.Name
                && view.Peers.Any(peer => peer.Member.Fingerprint == invitation.Fingerprint)
                ? invitation.Name
                : throw new SiteRefusedException($"this store is the site {view.Self.Name} already; join a new one");
        }

        await CheckEmptyAsync(token);
        await _services.Secrets.CheckSealingAsync(token);
        await _services.Link.GetFingerprintAsync(token);
        var primary = new SiteClient(
            _services, new SiteMember(0, "the primary", invitation.Fingerprint, invitation.Addresses, 0, false));
        JoinReply reply;
        try
        {
            reply = await primary.CallAsync(SiteCalls.Join, new(invitation.Name, invitation.Secret, address), token);
        }
        catch (IOException fault) when (fault is not SiteRefusedException)
        {
            throw new IOException($"the site at {invitation.Addresses[0]} cannot be reached: {fault.Message}", fault);
        }

        var copy = new FirstCopy(reply.Group.Primary, _services.Time.GetUtcNow());
        await FirstCopy.ChangeAsync(_services, reply.Number, _ => copy, token);
        await EnterAsync(reply.Group, reply.Number, token);
        return invitation.Name;
    }

    /// <param name="fingerprint">Of the caller's certificate.</param>
    internal async ValueTask<JoinReply> AdmitAsync(string fingerprint, JoinRequest request, CancellationToken token)
    {
        var view = await _membership.RequireAsync(token);
        await _services.ChangeAsync(
            OpenInvitation.SettingOf(CheckName(request.Name)),
            SiteJson.Default.OpenInvitation,
            open => open is not null && open.Expires > _services.Time.GetUtcNow()
                && CryptographicOperations.FixedTimeEquals(open.SecretHash, Invitation.HashOf(request.Secret))
                && (open.UsedBy ?? fingerprint) == fingerprint
                ? open with { UsedBy = fingerprint }
                : throw new SiteRefusedException(
                    "the invitation is used, replaced or older than a day, or was withdrawn; make a new one"),
            token);
        view = await _membership.ChangeAsync(
            group => group.Members.Any(one => one.Fingerprint == fingerprint) ? group : Add(group), token);
        var member = view.Group.Members.First(one => one.Fingerprint == fingerprint);
        if (member.IsRemoved || member.Name != request.Name)
        {
            throw new SiteRefusedException($"this store has been the site {member.Name}; join a new one");
        }

        var copy = new FirstCopy(view.State.Site, _services.Time.GetUtcNow());
        await FirstCopy.ChangeAsync(_services, member.Number, stored => stored ?? copy, token);
        Log.PeerJoined(_services.Logger, member.Name);
        return new JoinReply(view.Group, member.Number);

        SiteGroup Add(SiteGroup group)
        {
            CheckRoom(view with { Group = group }, request.Name);
            return group.With(new(ChooseNumber(group), request.Name, fingerprint, [request.Address], 0, false));
        }
    }

    private static string CheckName(string name) =>
        name.Length is > 0 and <= NameLengthMax && name.All(one => char.IsAsciiLetterOrDigit(one) || one is '-')
            ? name.ToLowerInvariant()
            : throw new SiteRefusedException($"a site's name has 1 to {NameLengthMax} letters, digits and hyphens");

    private static void CheckRoom(GroupView view, string name)
    {
        var group = view.Group;
        string? refusal =
            !view.IsDeciding ? $"only the primary site adds sites; that is {group.Find(group.Primary)!.Name}"
                + (view.IsPrimary ? ", which must be promoted again after its restore" : "")
            : group.Present().Any(one => one.Name == name) ? $"the group has a site {name}; remove it first"
            : group.Present().Count() >= SiteGroup.SitesMax ? $"a group has at most {SiteGroup.SitesMax} sites"
            : group.Members.Count >= byte.MaxValue ? $"the group has used all {byte.MaxValue} numbers of sites"
            : null;
        if (refusal is not null)
        {
            throw new SiteRefusedException(refusal);
        }
    }

    /// <summary>A random number makes it unlikely that two primaries in a cut give out the same one.</summary>
    private int ChooseNumber(SiteGroup group)
    {
        int[] free = [.. Enumerable.Range(1, byte.MaxValue).Where(number => group.Find(number) is null)];
        return free[_services.Ids.NextInt(free.Length)];
    }

    private async ValueTask<GroupView> FoundAsync(string ownName, string invited, CancellationToken token)
    {
        var buckets = await _services.Metadata.ListBucketsAsync(token);
        var importing = buckets.FirstOrDefault(
            one => one.HasSetting(BucketSettingNames.Import) || one.HasSetting(BucketSettingNames.Fallback));
        if (importing is not null || ownName == invited)
        {
            throw new SiteRefusedException(importing is null
                ? $"{ownName} would be the name of both sites"
                : $"the import into {importing.Name} must end first, because a site cannot import");
        }

        await _services.Secrets.CheckSealingAsync(token);
        int number = await _services.Sites.FindNumberAsync(token) ?? 1;
        var self =
            new SiteMember(number, ownName, await _services.Link.GetFingerprintAsync(token), [Address], 0, false);
        int restores = (await _services.Sites.FindStateAsync(token))?.Restores ?? 0;

        // The founder has the group's users from the start, so it can always be promoted again.
        var mark = new ControlMark(Epoch: 1, number, Position: 0);
        await _services.ChangeAsync(Control.ControlCopier.MarkSetting, SiteJson.Default.ControlMark, _ => mark, token);
        await EnterAsync(new SiteGroup(_services.Ids.NextId(), Epoch: 1, number, restores, [self]), number, token);
        return await _membership.RequireAsync(token);
    }

    /// <summary>The group's setting comes last, so every shard makes stamps and tombstones once it exists.</summary>
    private async ValueTask EnterAsync(SiteGroup group, int number, CancellationToken token)
    {
        await _services.Sites.JoinAsync((byte)number, token);
        await _services.ChangeAsync(SharedNames.Group, SiteJson.Default.SiteGroup, stored => stored ?? group, token);
        await _membership.FindAsync(token);
    }

    private async ValueTask CheckEmptyAsync(CancellationToken token)
    {
        string? found = await _services.Metadata.Control.ListBucketNamesAsync(token) is [var bucket, ..]
            ? $"the bucket {bucket}"
            : null;
        foreach (string prefix in (string[])["user/", "credential/", "iam/entity/", SharedNames.MasterKeyPrefix])
        {
            found ??= (await _services.Metadata.Settings.ListAsync(prefix, token))
                .FirstOrDefault(one => one.Name != SharedNames.DefaultMasterKey)?.Name;
        }

        if (found is not null)
        {
            throw new SiteRefusedException(
                $"only an empty store can join, and this one has {found}. Run 'site add' where the data is");
        }
    }
}
