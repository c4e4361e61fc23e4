using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Operations;

/// <summary>
/// Rename and append change an object in place. As at AWS, they require an unversioned bucket, because versions are
/// immutable.
/// </summary>
internal static class Unversioned
{
    public static async ValueTask CheckAsync(IObjectStore store, S3Call call)
    {
        var bucket = (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        if (bucket.Versioning != VersioningMode.Off)
        {
            throw new S3Exception(
                S3Errors.InvalidRequest,
                "Renaming and appending are not possible in a bucket that has, or had, versioning. Copy the object "
                + "instead.");
        }
    }
}
