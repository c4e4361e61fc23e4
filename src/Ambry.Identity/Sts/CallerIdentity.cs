using Ambry.Identity.Query;

namespace Ambry.Identity.Sts;

/// <summary>GetCallerIdentity, which no policy can deny.</summary>
internal static class CallerIdentity
{
    public static void Register(QueryActions actions) =>
        actions.Add(QueryService.Sts, "GetCallerIdentity", DescribeAsync);

    private static ValueTask<QueryResult?> DescribeAsync(QueryCall call)
    {
        call.SkipAuthorization();
        return new(new QueryResult
        {
            { "Arn", call.Caller.Arn },
            { "UserId", call.Caller.UniqueId },
            { "Account", call.Caller.AccountNumber },
        });
    }
}
