using System.Text;
using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.S3.Auth;

namespace Ambry.Identity.Accounts;

/// <summary>
/// A stored access key in memory. Its credential is rebuilt on first use after its account changed, so a change to a
/// group or policy costs nothing per key. Thread safe.
/// </summary>
/// <param name="secret">Null if this process cannot unseal it.</param>
internal sealed class CachedKey(CredentialRecord record, string? secret)
{
    private readonly PolicyDocument? _policy = record.Service?.Policy is { } text ? new(text, isMinio: true) : null;
    private volatile Resolution? _last;

    public CredentialRecord Record => record;

    public bool HasSecret => secret is not null;

    /// <summary>For a key that <see cref="KeyStates"/> admits. Null if its user has gone since.</summary>
    public S3Credential? Resolve(IamAccount account)
    {
        Resolution? last = _last;
        if (last?.Stamp != account.Stamp)
        {
            _last = last = new Resolution(account.Stamp, Open(account, last?.Credential));
        }

        return last.Credential;
    }

    private S3Credential? Open(IamAccount account, S3Credential? previous)
    {
        IamIdentity? user = record.IamUserId is { } id ? account.FindUser(id) : null;
        Principal? principal = record.IamUserId is null ? account.Owner.Principal
            : user is not null ? account.PrincipalOf(user)
            : null;
        if (principal is not null && record.Service is { } service)
        {
            principal = principal with
            {
                IsServiceAccount = true,
                ExpiresAt = account.ExpiryOf(user, service),
                SessionPolicies = _policy is null ? null : [new(record.AccessKey, _policy.Compile(PolicyKind.Session))],
            };
        }

        return principal is null || secret is null ? null
            : ReferenceEquals(previous?.Principal, principal) ? previous
            : new S3Credential(record.AccessKey, Encoding.UTF8.GetBytes(secret), principal);
    }

    private sealed record Resolution(object Stamp, S3Credential? Credential);
}
