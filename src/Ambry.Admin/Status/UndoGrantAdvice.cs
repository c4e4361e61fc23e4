using System.Text;
using Ambry.Access.Policies;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Admin.Status;

/// <summary>Names the bucket policies that grant undo. A note changes no verdict. Stateless.</summary>
internal static class UndoGrantAdvice
{
    public static async ValueTask<string[]> FindAsync(ProcessView view, CancellationToken token)
    {
        List<string> names = [];
        foreach (BucketRecord bucket in await view.Store.ListBucketsAsync(token))
        {
            // The first line of the setting has the ids of the principals.
            if (bucket.HasSetting(BucketSettingNames.Policy)
                && await view.Store.FindBucketSettingAsync(bucket, BucketSettingNames.Policy, token) is { } stored
                && Encoding.UTF8.GetString(stored.Span).Split('\n', 2)[^1] is var text && UndoGrants.MayBeIn(text)
                && Policy.TryParse(text, PolicyKind.Resource, out var policy, out _) && UndoGrants.AreIn(policy))
            {
                names.Add(bucket.Name);
            }
        }

        return names.Count == 0 ? [] :
        [
            $"A bucket policy grants undo: actions in the {Findings.Name("bucket", names)}. Earlier releases let every "
            + "user with s3:PutBucketPolicy add such a grant. Check it, or move it to the users' own policies.",
        ];
    }
}
