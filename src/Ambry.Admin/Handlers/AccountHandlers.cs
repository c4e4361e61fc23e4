using Ambry.Admin.Api;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.People;
using Ambry.Identity.Sts;
using static Ambry.Admin.Handlers.AccessKeyHandlers;

namespace Ambry.Admin.Handlers;

internal static class AccountHandlers
{
    public static readonly AdminHandler List = AdminHandler.Of(AccountApi.List, async (call, _) =>
        new AccountList([.. (await ServiceOf(call).ListAsync(call.Token)).Select(ToListed)]));

    public static readonly AdminHandler Create = AdminHandler.Of(AccountApi.Create, async (call, request) =>
    {
        UserService service = ServiceOf(call);
        var wanted = new NewUser(Given(request.Id), Given(request.AccountId), request.Name ?? "", request.Email ?? "");
        var wantedKey = new NewCredential(Given(request.AccessKey), Given(request.SecretKey));
        if ((wanted.Fault ?? wantedKey.Fault) is { } fault)
        {
            return AdminError.Invalid(fault);
        }

        (UserRecord? made, CredentialRecord? key, ServiceResult answer) =
            await service.AddAsync(wanted, wantedKey, call.Token);
        if (made is null || key is null)
        {
            return ToError(answer);
        }

        call.Note = $"user {made.Id} with access key {key.AccessKey}";
        await call.ApplyAccessAsync([made.SettingName, CredentialRecord.Prefix + key.AccessKey]);
        return new CreatedAccount(made.Id, made.Name, made.Email, made.AccountId, key.AccessKey, key.SecretKey);
    });

    public static readonly AdminHandler Delete = AdminHandler.Of(AccountApi.Delete, async (call, request) =>
    {
        ServiceResult answer = await ServiceOf(call).RemoveAsync(request.Id, Given(request.BucketsTo), call.Token);
        if (answer.Fault is not null)
        {
            return ToError(answer);
        }

        // A key without its account is refused.
        await call.ApplyAccessAsync([UserRecord.Prefix + request.Id]);
        return new TextLine($"{request.Id} removed");
    });

    public static readonly AdminHandler Disable = PeopleHandlers.Of(
        AccountApi.Disable, (call, people, request) => SwitchAsync(call, people, request.Name, disables: true));

    public static readonly AdminHandler Enable = PeopleHandlers.Of(
        AccountApi.Enable, (call, people, request) => SwitchAsync(call, people, request.Name, disables: false));

    public static readonly AdminHandler ListDisabled = PeopleHandlers.Of(
        AccountApi.ListDisabled,
        async (call, people, _) =>
        {
            var (names, unmatched) = await new Lockouts(people.Iam, people.Administrator).ListAsync(call.Token);
            return new DisabledIdentities(names) { Unmatched = unmatched };
        });

    private static async Task<TextLine> SwitchAsync(
        AdminContext call, PersonResolver people, string name, bool disables)
    {
        // A client that disconnects must not leave a disabled person with its sessions.
        string line =
            await new Lockouts(people.Iam, people.Administrator).SwitchAsync(name, disables, CancellationToken.None);
        call.Note = IamErrors.Quote(line);
        await call.ApplyAccessAsync([SessionState.SettingName]);
        return new TextLine(line);
    }

    private static UserService ServiceOf(AdminContext call) =>
        new(call.Process.Store.Settings, call.Process.Store, call.Process.Node.Seal, call.Process.Time);

    private static ListedAccount ToListed(UserHoldings account)
    {
        UserRecord user = account.User;
        return new(user.Id, user.Name, user.Email, user.AccountId, user.CreatedAt, account.AccessKeys, account.Buckets)
        {
            IsDisabled = user.IsDisabled ? true : null,
        };
    }
}
