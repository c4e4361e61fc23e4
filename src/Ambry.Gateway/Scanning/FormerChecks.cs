using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Gateway.Scanning;

/// <summary>
/// Keeps the upload check of a bucket that its owner deletes, so that the next bucket of that name has it again. Only
/// an operator ends a check. Stateless.
/// </summary>
public static class FormerChecks
{
    private const string Name = "former-scan";

    public static ValueTask<ObjectError> ForgetAsync(IBucketStore store, string bucket, CancellationToken token) =>
        store.SetAccountSettingAsync(bucket, Name, value: null, token);

    internal static async ValueTask<ObjectError> KeepAsync(
        IBucketStore store, BucketRecord bucket, CancellationToken token) =>
        await store.FindBucketSettingAsync(bucket, BucketSettingNames.Scan, token) is { } rule
            ? await store.SetAccountSettingAsync(bucket.Name, Name, rule, token)
            : ObjectError.None;

    /// <summary>Creates a bucket with the check that its name has.</summary>
    internal static async ValueTask<Outcome<BucketRecord>> CreateBucketAsync(
        IBucketStore store, CreateBucketRequest request, CancellationToken token)
    {
        // A bucket that is deleted during these calls must not return without its check. Its record may come from a
        // cache, so only the creation can decide that it still exists.
        var own = (await store.FindBucketAsync(request.Name, token)).Value is { } present
            ? await store.FindBucketSettingAsync(present, BucketSettingNames.Scan, token)
            : null;
        if ((own ?? await store.FindAccountSettingAsync(request.Name, Name, token)) is { } rule)
        {
            request = request with { Settings = [.. request.Settings, new(BucketSettingNames.Scan, rule)] };
        }

        return await store.CreateBucketAsync(request, token);
    }
}
