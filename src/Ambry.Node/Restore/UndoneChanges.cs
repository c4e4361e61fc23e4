using Ambry.Access.Records;
using Ambry.Disks;
using Ambry.Gateway.AccessLogs;
using Ambry.Node.AccessLogs;
using Ambry.Protocol;

namespace Ambry.Node.Restore;

/// <summary>Lists the changes that a restore may have undone, from the access log, which outlives it.</summary>
internal static class UndoneChanges
{
    private const int ListedMax = 100;

    /// <summary>Returns lines for the operator, oldest change first; none if the log has no later change.</summary>
    public static async Task<List<string>> DescribeAsync(
        IDisk home, DateTimeOffset since, TimeProvider time, CancellationToken token)
    {
        try
        {
            var query = new LogQuery(new AccessFilter(), ListedMax, Since: since);
            LogPage page = await new LogSearch(home, [new(home, AccessCategory.Changes, sizeBytes: null)], query, time)
                .RunAsync(token);
            string more = page.Cursor is null ? "" : ", and 'ambryctl log' has earlier ones";
            return page.Records is [] ? [] :
            [
                $"warning: the access log of this machine has these later changes{more}. Repeat those that are lost:",
                .. page.Records.Reverse().Select(Describe),
            ];
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return [$"warning: the access log cannot be read for later changes: {fault.Message}"];
        }
    }

    private static string Describe(AccessRecord change)
    {
        string?[] words = [change.Principal, change.Operation, change.Bucket, change.Key, change.Detail];
        PlainText text = string.Join(' ', words.OfType<string>());
        return FormattableString.Invariant($"  {change.Time:u} {text}");
    }
}
