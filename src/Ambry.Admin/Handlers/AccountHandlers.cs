using Ambry.Admin.Api;
using Ambry.Identity.Accounts;
using Ambry.Identity.Query;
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

    public static readonly AdminHandler Disable =
        AdminHandler.Of(AccountApi.Disable, (call, request) => SwitchAsync(call, request.Name, disables: true));

    public static readonly AdminHandler Enable =
        AdminHandler.Of(AccountApi.Enable, (call, request) => SwitchAsync(call, request.Name, disables: false));

    public static readonly AdminHandler ListDisabled = AdminHandler.Of(AccountApi.ListDisabled, async (call, _) =>
        new DisabledIdentities(await LockoutsOf(call).ListAsync(call.Token)));

    private static async Task<AdminResult<TextLine>> SwitchAsync(AdminContext call, string name, bool disables)
    {
        try
        {
            // A client that disconnects must not leave a disabled person with its sessions.
            await LockoutsOf(call).SwitchAsync(name, disables, CancellationToken.None);
        }
        catch (QueryException fault)
        {
            return fault.Error == QueryErrors.NoSuchEntity
                ? AdminError.NotFound(fault.Message)
                : ToError(new ServiceResult(fault.Message, fault.Error == QueryErrors.ConcurrentModification));
        }

        await call.ApplyAccessAsync([SessionState.SettingName]);
        return new TextLine(disables ? $"{name} disabled, with its keys, sessions and share links" : $"{name} enabled");
    }

    private static Lockouts LockoutsOf(AdminContext call) =>
        new(call.Process.OfGateway(node => node.Iam, AccessHandlers.NoIam));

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
