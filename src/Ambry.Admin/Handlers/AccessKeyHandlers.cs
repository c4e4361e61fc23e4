using Ambry.Admin.Api;
using Ambry.Gateway;
using Ambry.Identity.Accounts;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.People;
using Ambry.Identity.Secrets;
using Ambry.Metadata;

namespace Ambry.Admin.Handlers;

internal static class AccessKeyHandlers
{
    public static readonly AdminHandler List = AdminHandler.Of(AccessKeyApi.List, async (call, _) =>
    {
        IamServices? iam = call.Process.Node.Iam;
        IReadOnlyList<CredentialRecord> keys = await ServiceOf(call).ListAsync(call.Token);
        var pending = keys.ToDictionary(key => key.AccessKey, key => iam?.Keys.Uses.FindPending(key.AccessKey));
        Dictionary<string, KeyUse> stored = await KeyUseLog.ListStoredAsync(call.Process.Store.Settings, call.Token);
        IamDirectory directory = iam?.Keys.Iam ?? await ReadAccountsAsync(call);
        await directory.RefreshAsync(call.Process.Store.Settings, names: null, call.Token);
        HashSet<string> blocked = [.. await BlockedKeys.ListAsync(call.Process.Store.Settings, call.Token)];
        return new AccessKeyList([.. keys.Select(key => ToListed(
            key,
            KeyUse.LatestOf(key, stored.GetValueOrDefault(key.AccessKey), pending[key.AccessKey]),
            directory.FindAccount(key.UserId ?? directory.Root.Id)?.FindPersonById(key.IamUserId),
            iam?.StateOf(key) ?? KeyStates.Of(
                key, directory, blocked.Contains(key.AccessKey), hasSecret: true, call.Process.Time.GetUtcNow())))]);
    });

    public static readonly AdminHandler Create = AdminHandler.Of(AccessKeyApi.Create, async (call, request) =>
    {
        CredentialService service = ServiceOf(call);
        string owner = Given(request.Account) ?? UserService.RootName;
        var wanted = new NewCredential(Given(request.AccessKey), Given(request.SecretKey))
        {
            UserId = owner == UserService.RootName ? null : owner,
            Note = request.Note ?? "",
        };
        if (wanted.Fault is { } fault)
        {
            return AdminError.Invalid(fault);
        }

        IamServices? iam = call.Process.Node.Iam;
        bool isPerson = owner.AsSpan().ContainsAny("/#")
            || (iam is not null && await iam.FindAccountAsync(owner, call.Token) is null
                && (await new PersonResolver(iam).FindAsync(owner, call.Token)).People is not []);
        (CredentialRecord? key, ServiceResult answer) = !isPerson ? await service.CreateAsync(wanted, call.Token)
            : iam is null ? (null, new ServiceResult(AccessHandlers.NoIam))
            : await new UserKeys(iam).CreateNamedAsync(owner, wanted, call.Token);
        if (key is null)
        {
            return ToError(answer);
        }

        call.Note = $"access key {key.AccessKey} of {owner}";
        await call.ApplyAccessAsync([CredentialRecord.Prefix + key.AccessKey]);
        return new CreatedAccessKey(key.AccessKey, key.SecretKey);
    });

    public static readonly AdminHandler Enable = AdminHandler.Of(AccessKeyApi.Enable, (call, request) =>
        ConfirmAsync(call, request, "enabled", ServiceOf(call).EnableAsync(request.Key, true, call.Token)));

    public static readonly AdminHandler Disable = AdminHandler.Of(AccessKeyApi.Disable, (call, request) =>
        ConfirmAsync(call, request, "disabled", ServiceOf(call).EnableAsync(request.Key, false, call.Token)));

    public static readonly AdminHandler Delete = AdminHandler.Of(AccessKeyApi.Delete, (call, request) =>
        ConfirmAsync(call, request, "deleted", ServiceOf(call).DeleteAsync(request.Key, call.Token)));

    public static readonly AdminHandler Seal = AdminHandler.Of(AccessKeyApi.Seal, async (call, _) =>
    {
        var sealing = new SecretSealing(call.Process.Store.Settings, call.Process.Node.Seal);
        SealReport report = await sealing.RunAsync(call.Token);
        return report.Fault is { } fault
            ? AdminError.Conflict(fault)
            : new SealedKeys(report.KeyId, report.Sealed, report.Unreadable);
    });

    /// <summary>An empty field counts as absent.</summary>
    public static string? Given(string? text) => text is "" ? null : text;

    public static AdminError ToError(ServiceResult failure) =>
        new(failure.IsTemporary ? AdminStatus.Unavailable : AdminStatus.Conflict, failure.Fault!);

    private static CredentialService ServiceOf(AdminContext call) =>
        new(call.Process.Store.Settings, call.Process.Node.Seal, call.Process.Time);

    /// <summary>Only gateways keep the accounts in memory, and know whether a provider is configured.</summary>
    private static async Task<IamDirectory> ReadAccountsAsync(AdminContext call)
    {
        List<ExternalProvider> providers = [];
        var directory = new IamDirectory(
            Account.Root(GatewayOptions.DefaultOwnerId, UserService.RootName) with { Providers = providers });
        foreach (Setting setting in await call.Process.Store.Settings.ListAsync(UserRecord.Prefix, call.Token))
        {
            if (UserRecord.TryParse(setting.Name, setting.Value) is { } user)
            {
                directory.SetAccount(Account.Of(user), user.IsDisabled);
            }
        }

        await directory.RefreshAsync(call.Process.Store.Settings, names: null, call.Token);
        providers.AddRange(directory.FindAccount(directory.Root.Id)!.List<ExternalUser>()
            .Select(user => new ExternalProvider(user.Identity.Provider)).Distinct());
        return directory;
    }

    private static ListedAccessKey ToListed(CredentialRecord key, KeyUse? use, Person? owner, KeyState state) => new(
        key.AccessKey,
        key.UserId ?? UserService.RootName,
        owner is null ? key.IamUserId : owner.Identity is null ? owner.User.Name : owner.Name,
        key.IsEnabled,
        key.CreatedAt,
        key.Note,
        use?.At,
        use?.Service)
    {
        State = state.ToWord(),
        Person = owner?.Name,
        IsServiceAccount = key.Service is null ? null : true,
        ExpiresAt = key.Service?.ExpiresAt,
        Name = Given(key.Service?.Name),
    };

    private static async Task<AdminResult<TextLine>> ConfirmAsync(
        AdminContext call, AccessKeyRequest request, string done, ValueTask<MetadataError> change)
    {
        switch (await change)
        {
            case MetadataError.None:
                await call.ApplyAccessAsync([CredentialRecord.Prefix + request.Key]);
                return new TextLine(call.Process.Node.Iam is { } iam
                    && iam.Keys.FindRecord(request.Key) is { IsEnabled: true } key
                    && iam.StateOf(key).ToCause() is { } cause
                        ? $"{request.Key} {done}, but still refused {cause}"
                        : $"{request.Key} {done}");
            case MetadataError.NoSuchKey:
                return AdminError.NotFound("there is no such access key");
            case var error:
                return ToError(ServiceResult.Of(error));
        }
    }
}
