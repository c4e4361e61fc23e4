using Ambry.Admin.Dispatch;
using Ambry.Configuration;
using Ambry.Gateway;
using Ambry.Gateway.AccessLogs;
using Ambry.Identity.Iam;
using Ambry.Identity.Query;
using Ambry.Identity.Sts;
using Ambry.Metadata;
using Microsoft.AspNetCore.Http;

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

    public required IamServices Services { get; init; }

    public required AccessFollower Access { get; init; }

    /// <summary>Answers a signed call of MinIO's admin API.</summary>
    public required RequestDelegate MinioAdmin { get; init; }

    public required NodeRelay Machines { get; init; }

    /// <summary>Whether the store has other processes.</summary>
    public bool HasPeers { get; init; }

    public ISystemSettings Settings => Metadata.Settings;

    /// <summary>Applies the changes of a key and its owner that other gateways have acknowledged.</summary>
    /// <param name="account">The canonical id.</param>
    public async ValueTask ReadLatestAsync(string accessKey, string account, CancellationToken token)
    {
        if ((Iam.FindAccount(account)?.Owner ?? await Services.FindAccountAsync(account, token)) is { } owner)
        {
            await Services.Store.ReadAsync(owner.Id, token);
        }

        await Access.ReadKeyAsync(accessKey, account, token);
    }
}
