using Ambry.Admin.Api;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Admin.Handlers;

internal static class SlashHandlers
{
    public static readonly AdminHandler Get = AdminHandler.Of<BucketSlashesRequest, BucketSlashes>(
        SlashApi.Get, async (call, request) => Describe(await call.RequireBucketAsync(request.Bucket)));

    public static readonly AdminHandler Set = AdminHandler.Of(SlashApi.Set, async (call, request) =>
    {
        if (request.Slashes is not (SlashApi.Drop or SlashApi.Keep))
        {
            return AdminError.Invalid("the choice has to be drop or keep");
        }

        BucketRecord bucket = await call.RequireBucketAsync(request.Bucket);
        var value = request.Slashes == SlashApi.Drop ? "1"u8.ToArray() : default(ReadOnlyMemory<byte>?);
        var stored = await new BucketOperations(call.Process.Store, call.Process.Time)
            .SetBucketSettingAsync(bucket.Ref, BucketSettingNames.DropSlashes, value, call.Token);
        return stored.Error == ObjectError.None ? request : BucketCalls.ToError(bucket.Name, stored.Error);
    });

    private static BucketSlashes Describe(BucketRecord bucket) =>
        new(bucket.Name, bucket.HasSetting(BucketSettingNames.DropSlashes) ? SlashApi.Drop : SlashApi.Keep);
}
