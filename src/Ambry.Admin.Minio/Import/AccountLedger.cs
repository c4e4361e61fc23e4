using System.Text.Json;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Secrets;
using Ambry.Import.Setup;

namespace Ambry.Admin.Minio.Import;

/// <summary>
/// The digests of the states in which the imports of one source have left entities and keys. Any other state is a
/// change here. While a change is being stored, both its states count. The ledger is sealed, because its digests cover
/// secrets. Layout: docs/formats.md, "Imports". Not thread safe.
/// </summary>
internal sealed class AccountLedger
{
    public const string Absent = "";

    /// <summary>An import without a ledger may have made the entity, or may not.</summary>
    private const string Unknown = "?";

    private readonly OutboundSecrets _secrets;
    private readonly string _name;
    private readonly Dictionary<string, string[]> _states;
    private readonly Dictionary<string, string> _intended = [];
    private string? _stored;

    private AccountLedger(OutboundSecrets secrets, string name, string? stored)
    {
        (_secrets, _name, _stored) = (secrets, name, stored);
        _states = JsonSerializer.Deserialize<Dictionary<string, string[]>>(stored ?? "{}")!;
    }

    public bool IsNew => _stored is null;

    public static async Task<AccountLedger> ReadAsync(IamServices iam, string origin, CancellationToken token)
    {
        var secrets = new OutboundSecrets(iam.Settings, iam.Seal);
        string name = $"{OutboundSecrets.Dispensable}import-users/{CanonicalText.DigestOf(origin)}";
        return new AccountLedger(secrets, name, await secrets.TryFindAsync(name, token));
    }

    public static string StateOf(IamEntity? entity) => entity switch
    {
        ManagedPolicy policy => DigestOf(policy.Document?.IsMinio, ExportedPolicy.Normalize(policy.Document?.Text)),
        IamIdentity one => DigestOf(
            one.IsDisabled,
            one.InlinePolicies.Count,
            one.BoundaryId,
            one.References.Order(StringComparer.Ordinal).ToArray(),
            (one as IamUser)?.AccessKeys.Contains(one.Name)),
        _ => Absent,
    };

    public static string StateOf(NewCredential key) => DigestOf(
        key.SecretKey,
        key.UserId,
        key.IamUserId,
        key.IsEnabled,
        key.Service is null ? null : key.Note,
        key.Service?.Name,
        key.Service?.ExpiresAt?.UtcTicks,
        ExportedPolicy.Normalize(key.Service?.Policy));

    public static string StateOf(CredentialRecord? key, SecretSeal seal) =>
        key is null ? Absent : StateOf(Open(key, seal));

    public static NewCredential Open(CredentialRecord key, SecretSeal seal) => new(key.AccessKey, seal.TryOpen(key))
    {
        UserId = key.UserId,
        IamUserId = key.IamUserId,
        IsEnabled = key.IsEnabled,
        Note = key.Note,
        Service = key.Service,
    };

    public string[] NamesOf(string kind) =>
        [.. _states.Keys.Select(key => key.Split('/', 2)).Where(parts => parts[0] == kind).Select(parts => parts[1])];

    /// <summary>Whether an import has made the entity, or may have.</summary>
    public bool Has(string kind, string name) => _states.ContainsKey($"{kind}/{name}");

    public bool IsUnknown(string kind, string name) => IsAsLeft(kind, name, Unknown);

    /// <summary>Also true for an entity that never was here.</summary>
    public bool IsAsLeft(string kind, string name, string state) =>
        _states.GetValueOrDefault($"{kind}/{name}", [Absent]).Contains(state);

    public void Suspect(string kind, string name) => Settle(kind, name, Unknown);

    public void Settle(string kind, string name, string state) => Settle($"{kind}/{name}", state);

    public void Intend(string kind, string name, string present, string next) =>
        (_states[$"{kind}/{name}"], _intended[$"{kind}/{name}"]) = ([present, next], next);

    /// <summary>Call it once all intended changes are stored.</summary>
    public void Complete()
    {
        foreach ((string key, string state) in _intended)
        {
            Settle(key, state);
        }
    }

    public async Task SaveAsync(CancellationToken token)
    {
        if (JsonSerializer.Serialize(_states) is var json && json != _stored)
        {
            await _secrets.PutAsync(_name, json, token);
            _stored = json;
        }
    }

    private static string DigestOf(params object?[] parts) => CanonicalText.DigestOf(JsonSerializer.Serialize(parts));

    private void Settle(string key, string state)
    {
        if (state == Absent)
        {
            _states.Remove(key);
        }
        else
        {
            _states[key] = [state];
        }
    }
}
