using Ambry.Feed;
using Ambry.Feed.Targets;
using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Configuration;

/// <summary>The layer of the defaults, and the keys that only a mode can set. Immutable.</summary>
internal static class ModeSettings
{
    /// <summary>The number of a single server's data centre in blob ids.</summary>
    public static readonly DataCenterId SingleDataCenter = new(1);

    /// <summary>Only identifies a single server; nothing connects to this address.</summary>
    public static readonly DataNodeId SingleNode = new("localhost", 6667);

    public static readonly SettingsKey<Func<string, string?>> Variables =
        SettingsKeys.Unlisted<Func<string, string?>>("variables", Environment.GetEnvironmentVariable);

    public static readonly SettingsKey<AcceptedLoss> Loss = SettingsKeys.Unlisted("acceptedLoss", AcceptedLoss.None);

    public static readonly SettingsKey<MinioOptions> Minio = SettingsKeys.Unlisted<MinioOptions>("minio", null);

    public static readonly SettingsKey<IReadOnlyList<StartupBucket>> Buckets =
        SettingsKeys.Unlisted<IReadOnlyList<StartupBucket>>("startupBuckets", []);

    /// <summary>The host adds the types that need a client library.</summary>
    public static readonly SettingsKey<IReadOnlyList<TargetType>> TargetTypes =
        SettingsKeys.Unlisted("targetTypes", FeedOptions.BuiltInTypes);

    /// <summary>The targets that MinIO's variables define.</summary>
    public static readonly SettingsKey<IReadOnlyList<TargetDefinition>> Targets =
        SettingsKeys.Unlisted<IReadOnlyList<TargetDefinition>>("targets", []);

    /// <summary>The OIDC providers that MinIO's variables define.</summary>
    public static readonly SettingsKey<IReadOnlyList<OpenIdFields>> OpenId =
        SettingsKeys.Unlisted<IReadOnlyList<OpenIdFields>>("openIdVariables", []);

    /// <summary>The folders of a disk set, as full paths.</summary>
    public static readonly SettingsKey<IReadOnlyList<string>> Folders =
        SettingsKeys.Unlisted<IReadOnlyList<string>>("folders", null);

    /// <summary>The full paths of this machine's fast folders; null unless the operator names fast disks.</summary>
    public static readonly SettingsKey<IReadOnlyList<string>> FastFolders =
        SettingsKeys.Unlisted<IReadOnlyList<string>>("fastFolders", null);

    public static readonly SettingsKey<LineOptions> Line = SettingsKeys.Unlisted<LineOptions>("line", null);

    public static readonly SettingsKey<int> MetadataSegment =
        SettingsKeys.Unlisted("metadataSegment", MetadataSettings.SegmentBytesDefault);

    /// <summary>The budgets of the process with the folders of its disk set.</summary>
    public static MemoryBudget MemoryOf(SettingsReader settings) =>
        MemoryBudget.OfProcess with { Disks = settings.Get(Folders)?.Count ?? 0 };

    public static void AddDefaults(SettingsReader settings)
    {
        MemoryBudget memory = MemoryBudget.OfProcess;
        settings.SetDefault(MetadataSettings.CacheKey, memory.DefaultOf(MetadataSettings.CacheKey));
        if (settings.Mode == ServerMode.Cluster)
        {
            settings.SetDefault(ServerSettings.RouterMemory, memory.RouterBytes);
            return;
        }

        // More than in a cluster, where connections to peers need memory too.
        settings.SetDefault(
            ServerSettings.RouterMemory, memory.Scale(new RouterOptions().MemoryBudgetBytes) * memory.Growth);
        settings.SetDefault(ServerSettings.Roles, [NodeRole.Data, NodeRole.Gateway, NodeRole.Metadata]);
        settings.SetDefault(ServerSettings.NodeHost, SingleNode.Host);
        settings.SetDefault(ServerSettings.NodePort, SingleNode.Port);
        settings.SetDefault(ServerSettings.DataCenter, SingleDataCenter.Value);
        settings.SetDefault(ServerSettings.DataDir, "./ambry-data");
        settings.SetDefault(ServerSettings.Admin, new ListenAddress("127.0.0.1", 9001));
        settings.SetDefault(ServerSettings.LogLevel, LogVerbosity.Warning);
        settings.SetDefault(
            S3Settings.Listen, new ListenAddress(settings.Mode == ServerMode.Minio ? "*" : "127.0.0.1", 9000));
        settings.SetDefault(MetadataSettings.ShardsKey, new MetadataOptions().ShardCount);
        settings.SetDefault(PeerSettings.WorkersWithin, 1);
        settings.SetDefault(PeerSettings.WorkersBetween, 1);
    }
}

/// <summary>How a process was started.</summary>
internal enum ServerMode
{
    /// <summary>`ambry server --config FILE`: one process of a cluster.</summary>
    Cluster,

    /// <summary>`ambry dev` and the embedded server: all roles, one folder, no peers.</summary>
    Dev,

    /// <summary>`ambry server DIR`: the same, with MinIO's flags, variables and defaults.</summary>
    Minio,
}
