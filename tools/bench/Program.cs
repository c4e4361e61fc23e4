using System.CommandLine;
using Ambry.Bench;
using Ambry.Bench.Cluster;
using Ambry.Bench.Crowd;
using Ambry.Bench.DiskSets;
using Ambry.Bench.Engine;
using Ambry.Bench.Feed;
using Ambry.Bench.Lifecycle;
using Ambry.Bench.Listings;
using Ambry.Bench.MetadataStore;
using Ambry.Bench.Policies;
using Ambry.Bench.S3;
using Ambry.Bench.Sites;

var root = new RootCommand(
    "Loads an S3 endpoint, a cluster, or the storage engine or the metadata store alone, and prints the figures.")
{
    S3Command.Create(), EngineCommand.Create(), ClusterCommand.Create(), MetadataCommand.Create(), LoadCommand.Create(),
    CrowdCommand.Create(), ListingsCommand.Create(), LifecycleCommand.Create(), S3Command.CreatePeers(),
    S3Command.CreateDisks(), S3Command.CreateGrowth(), PoliciesCommand.Create(), ChildCommand.Create(),
    MetadataChildCommand.Create(), FeedCommand.Create(), SitesCommand.Create(), RateLimitCommand.Create(),
    S3Command.CreateFind(), SlowServer.Create(), KeyCheckCommand.Create(), S3Command.CreateBackup(),
};
ParseResult parsed = root.Parse(args);
SlowServer.Prepare(parsed);
return await parsed.InvokeAsync();
