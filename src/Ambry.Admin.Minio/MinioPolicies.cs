using System.Text;
using System.Text.Json;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;

namespace Ambry.Admin.Minio;

/// <summary>MinIO's canned policies: managed policies of the root account, marked as in MinIO's dialect.</summary>
internal static class MinioPolicies
{
    public static readonly MinioOperation[] Operations =
    [
        new("PUT add-canned-policy", "CreatePolicy", AddAsync),
        new("GET list-canned-policies", "ListUserPolicies", ListAsync),
        new("GET info-canned-policy", "GetPolicy", DescribeAsync),
        new("DELETE remove-canned-policy", "DeletePolicy", RemoveAsync),
    ];

    private static JsonElement ToJson(ManagedPolicy policy) => JsonElement.Parse(policy.Document?.Text ?? "{}");

    /// <summary>Creates the policy, or gives it a new default version.</summary>
    private static async Task<object?> AddAsync(MinioCall call)
    {
        call.Authorize();
        (string name, DateTimeOffset now) = (call["name"], call.Iam.Time.GetUtcNow());
        var document = PolicyDocument.ParseMinio(Encoding.UTF8.GetString(call.Body));
        await call.ChangeAsync(edit =>
        {
            ManagedPolicy? overridden = edit.Account.FindPolicy(name);
            ManagedPolicy? old = edit.Account.FindExactly<ManagedPolicy>(name);
            if (old?.Document is { IsMinio: true } same && same.Text == document.Text)
            {
                return old;
            }

            int number = (old?.LastVersion ?? 0) + 1;
            PolicyVersion[] versions =
                [.. old?.Versions.TakeLast(EntityRules.VersionsMax - 1) ?? [], new(number, document, now)];
            old ??= new ManagedPolicy { Id = EntityKind.Policy.NewId(), Name = name, CreatedAt = now, Versions = [] };
            ManagedPolicy policy =
                edit.Put(old with { Versions = versions, DefaultVersion = number, LastVersion = number });
            if (overridden is { IsBuiltIn: true, Document.IsMinio: true })
            {
                Replace(edit, overridden.Id, policy.Id);
            }

            return policy;
        });
        return null;
    }

    /// <summary>MinIO attaches by name, so a policy with a built-in name takes over its users and groups.</summary>
    private static void Replace(IamEdit edit, string builtInId, string id)
    {
        foreach (IamIdentity identity in edit.Before.ListReferrers(builtInId).Where(one => one.Source is null))
        {
            var ids = identity.AttachedPolicyIds.Select(attached => attached == builtInId ? id : attached);
            edit.Put(identity with { AttachedPolicyIds = [.. ids.Distinct()] });
        }
    }

    private static async Task<object?> ListAsync(MinioCall call)
    {
        call.Authorize();
        IamAccount account = await call.ReadAccountAsync();
        return MinioEntities.Names(account.List<ManagedPolicy>().Concat(BuiltInPolicies.OfMinio)).Distinct()
            .ToDictionary(name => name, name => ToJson(account.RequirePolicy(name)));
    }

    private static async Task<object?> DescribeAsync(MinioCall call)
    {
        call.Authorize();
        ManagedPolicy policy = (await call.ReadAccountAsync()).RequirePolicy(call["name"]);
        return call["v"] != "2" ? ToJson(policy) : new
        {
            PolicyName = policy.Name,
            Policy = ToJson(policy),
            CreateDate = policy.IsBuiltIn ? default : policy.CreatedAt,
            UpdateDate = policy.IsBuiltIn ? default : policy.Versions[^1].CreatedAt,
        };
    }

    /// <summary>A missing policy is no error.</summary>
    private static async Task<object?> RemoveAsync(MinioCall call)
    {
        call.Authorize();
        await call.ChangeAsync(edit =>
        {
            ManagedPolicy? policy = edit.Account.FindPolicy(call["name"]);
            if (policy is { IsBuiltIn: false } && edit.Account.ListReferrers(policy.Id).FirstOrDefault() is { } user)
            {
                throw MinioErrors.Of(
                    "XMinioIAMPolicyInUse", 400, $"The {user.Kind.Word} {user.Label} uses the policy {policy.Name}.");
            }

            if (policy is not null)
            {
                edit.Remove(policy);
            }

            return policy;
        });
        return null;
    }
}
