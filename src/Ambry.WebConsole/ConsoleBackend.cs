using Ambry.Configuration;
using Ambry.Gateway;
using Ambry.Gateway.AccessLogs;
using Ambry.Identity.Iam;
using Ambry.Identity.Query;
using Ambry.Identity.Sts;
using Ambry.Metadata;

namespace Ambry.WebConsole;

/// <summary>The open gateway that the console works through. Immutable.</summary>
internal sealed record ConsoleBackend(
    S3Options Options,
    S3Gateway S3,
    QueryEndpoint Query,
    SessionCredentials Credentials,
    SessionKeys SessionKeys,
    IamDirectory Iam,
    ShardedMetadataStore Metadata)
{
    public IAccessSink? AccessLog { get; init; }
}
