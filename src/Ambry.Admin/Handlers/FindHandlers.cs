using System.Text;
using Ambry.Access;
using Ambry.Admin.Api;
using Ambry.Gateway;
using Ambry.Gateway.InProcess;
using Ambry.Gateway.Search;
using Ambry.Metadata.Search;
using Ambry.S3.Errors;

namespace Ambry.Admin.Handlers;

internal static class FindHandlers
{
    public static readonly AdminHandler Find = AdminHandler.Of(FindApi.Find, async (call, request) =>
    {
        // The admin listener runs requests on socket threads, and a search computes for a while.
        await Task.Yield();
        S3Gateway gateway = call.Process.OfGateway(node => node.S3, "only gateways search: ask one that is ready");
        string owner = (await call.RequireBucketAsync(request.Bucket)).Owner;
        var who = Requester.Worker(new Principal(PrincipalKind.Account, owner, call.Caller.Name));
        try
        {
            return await FindAsync(gateway, who with { Exemption = PolicyExemption.Whole }, request, null, call.Token);
        }
        catch (S3Exception refusal)
        {
            return refusal.Error.Status switch
            {
                400 => AdminError.Invalid(refusal.Message),
                404 => AdminError.NotFound(refusal.Message),
                _ => AdminError.Unavailable(refusal.Message),
            };
        }
    });

    /// <summary>Reads one page with the rights of a caller. The console uses the same records.</summary>
    /// <exception cref="S3Exception">The refusal.</exception>
    public static async Task<FindPage> FindAsync(
        S3Gateway gateway, Requester who, FindRequest request, string? accessKey, CancellationToken token)
    {
        var search = new SearchRequest(request.Bucket, request.Prefix ?? "", ToFilter(request))
        {
            IsShallow = request.Shallow,
            Order = ToOrder(request.Sort),
            Limit = request.Limit is < 0 or > FindApi.LimitMax
                ? throw new S3Exception(S3Errors.InvalidArgument, $"The limit must be from 0 to {FindApi.LimitMax}.")
                : request.Limit,
            Cursor = request.Cursor,
            AccessKey = accessKey,
        };
        SearchPage page = await gateway.Search.FindAsync(who, search, token);
        var objects = page.Matches.ToList()
            .Select(hit => new FoundObject(Encoding.UTF8.GetString(hit.Key), hit.SizeBytes, hit.LastModified));
        return new FindPage(
            [.. objects],
            page.Cursor,
            page.Matches.Count,
            page.Matches.SizeBytes,
            page.Examined,
            page.Withheld,
            page.Pending,
            page.IsImporting);
    }

    private static SearchOrder ToOrder(string? sort) => sort switch
    {
        null or "name" => SearchOrder.Name,
        "newest" => SearchOrder.Newest,
        "oldest" => SearchOrder.Oldest,
        "largest" => SearchOrder.Largest,
        "smallest" => SearchOrder.Smallest,
        _ => throw new S3Exception(S3Errors.InvalidArgument, "Sort by name, newest, oldest, largest or smallest."),
    };

    private static ObjectFilter ToFilter(FindRequest request) => new()
    {
        Name = request.Name ?? "",
        SizeMin = request.MinSize ?? 0,
        SizeMax = request.MaxSize ?? long.MaxValue,
        Since = request.Since ?? DateTimeOffset.MinValue,
        Until = request.Until ?? DateTimeOffset.MaxValue,
        Type = request.Type ?? "",
        Tags = request.Tag ?? [],
        UserMetadata = request.Metadata ?? [],
    };
}
