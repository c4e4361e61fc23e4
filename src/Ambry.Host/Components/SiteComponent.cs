using System.Diagnostics.Metrics;
using Ambry.Configuration;
using Ambry.Feed.Replication;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Node;
using Ambry.Node.Workers;
using Ambry.Objects;
using Ambry.Sites;
using Ambry.Sites.Group;
using Ambry.Sites.Transport;

namespace Ambry.Host.Components;

/// <summary>Assembles the part of a gateway process that works with the other sites of a group.</summary>
internal static class SiteComponent
{
    private const string Category = "Ambry.Sites";

    private static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(1));

    /// <summary>The node does nothing while the store is in no group.</summary>
    public static SiteNode Open(
        ComponentLifetime parts, S3ComponentSetup setup, ShardedMetadataStore metadata, ObjectStore objects)
    {
        (NodeContext node, SecretSeal seal) = (setup.Node, setup.Seal!);
        Meter meter = node.Meters?.Create(SiteMetrics.MeterName) ?? parts.Own(new Meter(SiteMetrics.MeterName));
        var certificate = new SiteCertificate(new OutboundSecrets(metadata.Settings, seal));
        var options = new SiteOptions
        {
            ReadTimeout = node.Options.Site.ReadTimeout,
            IsShared = node.Options.SharesMetadata,
        };
        SiteNode site = parts.Own(new SiteNode(new SiteServices(
            metadata,
            objects.OpenSites(metadata.Sites),
            parts.Own(new SiteLink(certificate, node.Options.Site.Address)),
            new SiteSecrets(metadata, metadata.Settings, seal, node.Time),
            options,
            new SiteMetrics(meter, node.Time),
            node.Ids,
            node.Time,
            node.Logs.CreateLogger(Category))
        {
            Refusal = node.Options.Fork is null ? null : StoreFork.Refusal,
            LowerMarksAsync = (limit, token) => RuleStarts.LowerAsync(metadata, limit, token),
        }));
        var work = new SiteWork(site, metadata, seal, node.Time);
        parts.Drive("sites", work.RunOnceAsync, Interval, node.Time, node.WorkerLog);
        return site;
    }

    /// <summary>Stops the process, and never returns, if the store is a copy of a site that runs.</summary>
    public static async Task RefuseCopyAsync(
        NodeContext node, ShardedMetadataStore store, SecretSeal seal, CancellationToken token)
    {
        // A site's feed is on, so any other store needs no look-up.
        if (node.Options.Fork is not null || !store.Feed.IsOn)
        {
            return;
        }

        // A site must also start while its store takes no change.
        using var link = new SiteLink(new SiteCertificate(new OutboundSecrets(store.Settings, seal)), null);
        Task<string?> search =
            OriginalSearch.FindAsync(store, link, node.Options.SharesMetadata, node.Ids, node.Time, token);
        await ((Task)search).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (search.IsCompletedSuccessfully && await search is { } address)
        {
            node.Refusal.TrySetResult($"the folders are a copy of the site that runs at {address}. Give them an "
                + "identity of their own with 'ambry fork', or stop the other process if that one is the copy.");
            await Task.Delay(Timeout.InfiniteTimeSpan, node.Time, token);
        }
    }

    /// <summary>Whether a store is in a group. False if it does not answer now.</summary>
    public static async Task<bool> IsSiteAsync(ISystemSettings? settings, CancellationToken token)
    {
        try
        {
            return settings is not null && await settings.FindAsync(SharedNames.Group, token) is not null;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>
    /// Reads the group, so that the first reads that miss ask the peers. If the store does not answer now, the worker
    /// reads it later.
    /// </summary>
    public static async Task LearnGroupAsync(SiteNode site, CancellationToken token) =>
        await ((Task)site.IsInGroupAsync(token).AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
