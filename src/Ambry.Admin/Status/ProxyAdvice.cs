using System.Text;
using Ambry.Access.Policies;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Admin.Status;

/// <summary>Names the policies that see only a proxy's address. A note changes no verdict. Stateless.</summary>
internal static class ProxyAdvice
{
    public static async ValueTask<string[]> FindAsync(ProcessView view, CancellationToken token)
    {
        if (view.Node.S3 is not { Proxies.MayMisleadPolicies: true })
        {
            return [];
        }

        (string Noun, List<string> Names)[] kinds =
        [
            ("bucket", await FindBucketsAsync(view, token)),
            ("IAM resource", [.. (view.Node.Iam?.Keys.Iam?.Accounts ?? []).SelectMany(FindEntities)]),
        ];
        return
        [
            .. kinds.Where(kind => kind.Names.Count > 0).Select(kind =>
                $"Policies test aws:SourceIp in the {Findings.Name(kind.Noun, kind.Names)}. "
                + "Behind a proxy they see only its address, unless s3.trustedProxies lists it."),
        ];
    }

    private static async Task<List<string>> FindBucketsAsync(ProcessView view, CancellationToken token)
    {
        List<string> names = [];
        foreach (BucketRecord bucket in await view.Store.ListBucketsAsync(token))
        {
            if (!BucketSource.MayBeMinio(bucket)
                && await view.Store.FindBucketSettingAsync(bucket, BucketSettingNames.Policy, token) is { } text
                && Policy.NamesAddress(Encoding.UTF8.GetString(text.Span)))
            {
                names.Add(bucket.Name);
            }
        }

        return names;
    }

    private static IEnumerable<string> FindEntities(IamAccount account)
    {
        IamIdentity[] identities =
            [.. account.List<IamUser>(), .. account.List<IamGroup>(), .. account.List<IamRole>()];
        return identities
            .Where(one => SeesPeer((one as IamRole)?.Trust) || one.InlinePolicies.Any(own => SeesPeer(own.Document)))
            .Concat<IamEntity>(account.List<ManagedPolicy>().Where(policy => SeesPeer(policy.Document)))
            .Select(entity => account.ArnOf(entity));
    }

    private static bool SeesPeer(PolicyDocument? document) =>
        document is { IsMinio: false } && Policy.NamesAddress(document.Text);
}
