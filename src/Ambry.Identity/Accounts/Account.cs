using Ambry.Access;
using Ambry.Gateway;
using Ambry.Identity.External;

namespace Ambry.Identity.Accounts;

/// <summary>A bucket owner in its role as an AWS account: the root owner or a <see cref="UserRecord"/>.</summary>
/// <param name="Id">The canonical id.</param>
/// <param name="Number">The 12 digits in ARNs.</param>
/// <param name="Generation">See <see cref="Principal.AccountGeneration"/>.</param>
internal sealed record Account(string Id, string Name, string Number, DateTimeOffset CreatedAt, int Generation = 0)
{
    private const string RootScope = UserService.RootName + "/0";

    /// <summary>The caller that the account's own access keys identify.</summary>
    public Principal Principal { get; } =
        new(PrincipalKind.Account, Id, Name) { AccountNumber = Number, AccountGeneration = Generation };

    /// <summary>
    /// The part of setting names that ties IAM entities to the account. It contains the creation time, so that a new
    /// account with an old id inherits no entity.
    /// </summary>
    public string Scope { get; private init; } = $"{Id}/{CreatedAt.UtcTicks}";

    /// <summary>Only the root account has any.</summary>
    public IReadOnlyList<ExternalProvider> Providers { get; init; } = [];

    public bool IsRoot => Scope == RootScope;

    /// <summary>The name by which lists show the account, and operators name it.</summary>
    public string Label => IsRoot ? UserService.RootName : Id;

    public static Account Root(string id, string name) =>
        new(id, name, GatewayOptions.DefaultAccountId, DateTimeOffset.UnixEpoch) { Scope = RootScope };

    public static Account Of(UserRecord user) =>
        new(user.Id, user.Name, user.AccountId, user.CreatedAt, user.Generation);
}
