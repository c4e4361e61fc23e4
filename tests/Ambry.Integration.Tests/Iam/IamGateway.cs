using Ambry.Configuration;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Iam.Storage;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Node.Credentials;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Iam;

/// <summary>A gateway's IAM state without HTTP. It learns of others' changes only when the test says so.</summary>
internal sealed class IamGateway
{
    public const string Root = "owner";
    public const string RootKey = "ROOTKEY";

    public IamGateway(ISystemSettings settings, SecretSeal? seal = null, params ExternalProvider[] providers)
    {
        seal ??= SecretSeal.None;
        var root = new RootCredentials(RootKey, "rootsecret-of-16", FromEnvironment: true);
        Cache = new CredentialCache(root, Root, "root", seal, NullLogger.Instance, providers);
        Services = new IamServices(settings, Cache, seal, TimeProvider.System, NullLogger.Instance);
    }

    public CredentialCache Cache { get; }

    public IamServices Services { get; }

    public IamAccount Account => Cache.Iam.FindAccount(Root)!;

    public static IamUser NewUser(string name) =>
        new() { Id = EntityKind.User.NewId(), Name = name, CreatedAt = DateTimeOffset.UnixEpoch };

    public static IamGroup NewGroup(string name) =>
        new() { Id = EntityKind.Group.NewId(), Name = name, CreatedAt = DateTimeOffset.UnixEpoch };

    public static string Describe(IamAccount account) => string.Join(
        '\n', account.All.Select(entity => IamCodec.ToElement(entity).ToString()).Order(StringComparer.Ordinal));

    public async Task<IamGateway> FollowAsync()
    {
        await Cache.RefreshAsync(Services.Settings, null, default);
        await Cache.Iam.RefreshAsync(Services.Settings, null, default);
        return this;
    }

    public async Task ChangeAsync(Action<IamEdit> change, string account = Root) => await Services.Store.ChangeAsync(
        account,
        edit =>
        {
            change(edit);
            return true;
        },
        default);
}
