using System.Buffers.Text;
using System.Text;
using Ambry.Admin.Api;
using Ambry.Feed.Failures;
using Ambry.Metadata;

namespace Ambry.Admin.Handlers;

internal static class TargetItemHandlers
{
    public static readonly AdminHandler List = Handle(TargetApi.ListItems, FailureAction.List);

    public static readonly AdminHandler Retry = Handle(TargetApi.RetryItems, FailureAction.Retry);

    public static readonly AdminHandler Skip = Handle(TargetApi.SkipItems, FailureAction.Skip);

    private static AdminHandler Handle(
        AdminOperation<TargetItemsRequest, TargetItemPage> operation, FailureAction action) =>
        AdminHandler.Of<TargetItemsRequest, TargetItemPage>(operation, async (call, request) =>
        {
            var target = await TargetHandlers.RequireAsync(call, request.Name);
            if (request is { Bucket: null, Key: not null }
                || Encoding.UTF8.GetByteCount(request.Key ?? "") > ObjectKey.MaxBytes)
            {
                return AdminError.Invalid($"a key needs a bucket, and has at most {ObjectKey.MaxBytes} bytes");
            }

            if (action == FailureAction.Skip && request is { Bucket: null, All: not true })
            {
                return AdminError.Invalid("a skip needs a bucket, or all");
            }

            var (items, next) = await FailedItems
                .Of(FeedHandlers.HostOf(call).Services, target, new(action, request.Bucket, request.Key))
                .RunAsync(Parse(request.From), call.Token);
            call.Note = $"{items.Count} items";
            return new TargetItemPage([.. items.Select(ToLine)], next is null ? null : Format(next));
        });

    private static TargetItemLine ToLine(FailedItem item) => new(
        item.Bucket,
        item.Key,
        item.VersionId,
        item.State == ItemState.SetAside ? TargetItemLine.SetAside : $"{item.State}".ToLowerInvariant(),
        item.Cause);

    private static string Format(FailureCursor next) =>
        Base64Url.EncodeToString(Encoding.UTF8.GetBytes($"{next.Shard}/{next.Number}/{next.Bucket}/{next.Key}"));

    public static FailureCursor Parse(string? from) => from is null ? new(0)
        : Base64Url.IsValid(from)
            && Encoding.UTF8.GetString(Base64Url.DecodeFromChars(from)).Split('/', 4) is [_, _, _, var key] parts
            && ushort.TryParse(parts[0], out ushort shard) && ulong.TryParse(parts[1], out ulong number)
            && Encoding.UTF8.GetByteCount(key) <= ObjectKey.MaxBytes
            ? new FailureCursor(shard, number, parts[2], key)
        : throw new AdminException(AdminError.Invalid("from must be the next of an earlier page"));
}
