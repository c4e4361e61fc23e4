using Ambry.Admin.Api;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.People;
using Ambry.Identity.Query;

namespace Ambry.Admin.Handlers;

internal static class PeopleHandlers
{
    public static readonly AdminHandler List = Of(PeopleApi.List, async (call, people, request) =>
    {
        IamServices iam = people.Iam;
        await iam.Keys.Iam.RefreshAsync(iam.Settings, names: null, call.Token);
        IEnumerable<Person> found = AccessKeyHandlers.Given(request.Name) is { } name
            ? (await people.FindAsync(name, call.Token)).Require()
            : people.Accounts.SelectMany(PersonNames.ListPeople);
        ILookup<string?, CredentialRecord> keys =
            (await iam.Credentials.ListAsync(call.Token)).ToLookup(key => key.IamUserId);
        List<ListedPerson> listed = [];
        foreach (Person person in found)
        {
            KeyState state = await people.FindStateAsync(person, call.Token);
            listed.Add(ToListed(
                person,
                person.IsRefusedByDirectory ? KeyState.UserDisabled : state,
                keys[person.User.Id].Count(person.Owns)));
        }

        return new PeopleList([.. listed.OrderBy(person => person.Name, StringComparer.Ordinal)]);
    });

    /// <summary>Creates a handler that gets the caller's view of the people, and may throw their refusals.</summary>
    public static AdminHandler Of<TRequest, TResponse>(
        AdminOperation<TRequest, TResponse> operation,
        Func<AdminContext, PersonResolver, TRequest, Task<TResponse>> run,
        string unavailable = AccessHandlers.NoIam)
        where TRequest : class
        where TResponse : class => AdminHandler.Of<TRequest, TResponse>(operation, async (call, request) =>
    {
        try
        {
            IamServices iam = call.Process.OfGateway(node => node.Iam, unavailable);
            return await run(call, new PersonResolver(iam, call.Caller.Administrator), request);
        }
        catch (QueryException refusal)
        {
            // The console takes 403 for a lack of the operation's right, and would drop the message.
            var status = (AdminStatus)refusal.Error.Status;
            return new AdminError(
                refusal.Error == QueryErrors.ConcurrentModification ? AdminStatus.Unavailable
                : Enum.IsDefined(status) && status != AdminStatus.Denied ? status
                : AdminStatus.Conflict,
                refusal.Message);
        }
    });

    /// <summary>
    /// Finds the person of a filter for records, in memory. A name that records have as it is stays as it is, because
    /// it also selects those of people who are gone.
    /// </summary>
    public static Person? FindForRecords(AdminContext call, string? name) =>
        name is not null && name.AsSpan().ContainsAny("/#=") && call.Process.Node.Iam is { } iam
        && PersonNames.Choose(iam.Keys.Iam.FindPeople(name), name) is { } person && person.Principal.LogName != name
            ? person
            : null;

    private static ListedPerson ToListed(Person person, KeyState state, int keys) => new(
        person.Name,
        person.Kind,
        state.ToWord(),
        LdapMappings.NamesOf(person.Account, person.PolicyIds),
        keys,
        person.Account.Owner.Label,
        person.Identity?.Login ?? person.User.Name,
        person.Identity?.Groups ?? MinioEntities.Names(person.Groups))
    {
        Arn = person.IsStored ? person.Arn : null,
        Subject = person.Identity?.Subject,
        Email = person.Identity?.Email,
        SignedInAt = person.IsStored ? (person.User as ExternalUser)?.SignedInAt : null,
    };
}
