using Ambry.Admin.Api;
using Ambry.Admin.Status;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Ldap;

namespace Ambry.Admin.Handlers;

internal static class LdapHandlers
{
    public static readonly AdminHandler List = Of(LdapApi.List, async (call, iam, _) =>
    {
        IamAccount account = await ReadAsync(call, iam);
        IEnumerable<LdapMapping> mappings = account.List<PolicyMapping>().OrderBy(one => one.Label)
            .Select(one => new LdapMapping(one.Dn, one.IsGroup, account.PolicyNames(one)));
        IEnumerable<LdapPerson> people = new ExternalUsers(iam).ListChecked()
            .Select(user => Describe(account, user.Identity) with { SuspendedAt = user.AbsentSince })
            .OrderBy(person => person.Login);
        return new LdapOverview([.. mappings], [.. people], iam.Ldap?.Fault);
    });

    public static readonly AdminHandler Find = Of(LdapApi.Find, async (call, iam, request) =>
    {
        IamAccount account = await ReadAsync(call, iam);
        string name = LdapMappings.ToLookupName(account, request.Name);
        return await LdapMappings.AskAsync(iam, lookup => lookup.FindUser(name), call.Token) is { } found
            ? Describe(account, found) with { Groups = found.Groups }
            : throw MinioErrors.NoSuchUser(request.Name);
    });

    public static readonly AdminHandler Attach =
        Of(LdapApi.Attach, (call, iam, request) => ChangeAsync(call, iam, request, MappingChange.Attach));

    public static readonly AdminHandler Detach =
        Of(LdapApi.Detach, (call, iam, request) => ChangeAsync(call, iam, request, MappingChange.Detach));

    public static readonly AdminHandler Check = Of(LdapApi.Check, (call, iam, _) => CheckAsync(call, iam, false));

    public static readonly AdminHandler Adopt = Of(LdapApi.Adopt, (call, iam, _) => CheckAsync(call, iam, true));

    public static readonly AdminHandler Remove = PeopleHandlers.Of(LdapApi.Remove, async (call, people, request) =>
    {
        ExternalUser person = LdapMappings.RequirePerson(await ReadAsync(call, people.Iam), request.Name);
        if (await people.IsOnlyTraceAsync(person, call.Token))
        {
            throw MinioErrors.Invalid("The removal would end this lock-out. Repeat it under the present name first.");
        }

        await new ExternalUsers(people.Iam).RemoveAsync(person, CancellationToken.None);
        return new TextLine($"the sessions and keys of {person.Identity.Subject} are removed");
    });

    private static AdminHandler Of<TRequest, TResponse>(
        AdminOperation<TRequest, TResponse> operation, Func<AdminContext, IamServices, TRequest, Task<TResponse>> run)
        where TRequest : class
        where TResponse : class => PeopleHandlers.Of(operation, (call, people, one) => run(call, people.Iam, one));

    private static ValueTask<IamAccount> ReadAsync(AdminContext call, IamServices iam) =>
        iam.Store.ReadAsync(iam.Keys.Iam.Root.Id, call.Token);

    private static async Task<LdapCheckReport> CheckAsync(AdminContext call, IamServices iam, bool adopts)
    {
        // Another gateway may have admitted a person a moment ago.
        await ReadAsync(call, iam);
        var check = new LdapCheck(iam, LdapMappings.RequireDirectory(iam), adopts);
        await check.RunAsync(call.Token);
        return new LdapCheckReport(check.Confirmed, check.Removed, check.Unconfirmed, check.Fault)
        {
            Resumed = check.Resumed,
            Deleted = check.Deleted,
            Notes = [.. PeopleRules.ListNotes(iam).Prepend(PeopleRules.FindMassLoss(iam)).OfType<string>()],
        };
    }

    private static LdapPerson Describe(IamAccount account, ExternalIdentity identity) =>
        new(identity.Login, identity.Subject, LdapMappings.NamesOf(account, account.PolicyIdsOf(identity)));

    private static async Task<TextLine> ChangeAsync(
        AdminContext call, IamServices iam, LdapPolicyRequest request, MappingChange how)
    {
        (bool isGroup, bool grants) = (string.IsNullOrEmpty(request.User), how == MappingChange.Attach);
        string dn = isGroup != string.IsNullOrEmpty(request.Group)
            ? await LdapMappings.ResolveAsync(iam, request.User + request.Group, isGroup, grants, call.Token)
            : throw MinioErrors.Invalid("Name either a user or a group.");
        var blank = PolicyMapping.Create(dn, isGroup, iam.Time.GetUtcNow());
        string[] changed = await iam.Store.ChangeAsync(
            iam.Keys.Iam.Root.Id, edit => LdapMappings.Change(edit, blank, [request.Policy], how), call.Token);

        // The person may have the policy through a group, so "detached" would be a false success.
        return grants || changed.Length > 0
            ? new TextLine($"{request.Policy} is {(grants ? "attached to" : "detached from")} the {blank.Label}")
            : throw IamErrors.NoSuchEntity($"{request.Policy} is not attached to the {blank.Label}");
    }
}
