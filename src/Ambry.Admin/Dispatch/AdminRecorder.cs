using System.Net;
using Ambry.Access;
using Ambry.Access.Records;
using Ambry.Admin.Api;
using Ambry.Gateway.AccessLogs;

namespace Ambry.Admin;

/// <summary>Adds one call to the access log, if its operation is audited. Created when the call begins.</summary>
internal sealed class AdminRecorder(
    ProcessView process, AdminOperation operation, IAdminExchange exchange, Principal caller, IPAddress? address)
{
    private readonly long _startedAt = process.Time.GetTimestamp();

    public void Note(AdminStatus outcome, string? note)
    {
        if (operation.Action.Right != OperatorRight.Operate || process.Opened?.AccessLog is not { } log)
        {
            return;
        }

        (int status, string name) = ((int)outcome, operation.Action.Name[OperatorAction.Prefix.Length..]);
        var record = new AccessRecord(process.Time.GetUtcNow(), "admin", name, caller.Name, status)
        {
            Error = status >= 400 ? outcome.ToString() : null,
            Arn = caller.Arn,
            Address = address is null ? null : AddressRanges.Unmap(address).ToString(),
            Method = operation.Method,
            Detail = AccessRecord.Cut($"{DescribeTarget()} {note}".TrimEnd(), 1024),
            Microseconds = (long)process.Time.GetElapsedTime(_startedAt).TotalMicroseconds,
        };
        log.Add(status is >= 400 and < 500 ? AccessCategory.Refused : AccessCategory.Changes, record);
    }

    /// <summary>Keeps only the declared parameters, because a client may put its token into the query.</summary>
    private string DescribeTarget()
    {
        string[] parts = exchange.Request.Split(' ', 2)[^1].Split('?', '&');
        return string.Join(' ', parts.Where((part, index) => index == 0 || operation.Fields.Any(
            field => field.Place == FieldPlace.Query && field.Field.Name == part.Split('=')[0])));
    }
}
