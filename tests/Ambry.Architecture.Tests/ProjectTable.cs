namespace Ambry.Architecture.Tests;

/// <summary>One project of the product: whom it may reference, and which packages it keeps in.</summary>
internal sealed record ProjectRow(string Name, string[] References, string[] Packages)
{
    public bool UsesAspNet { get; init; }

    public string AssemblyName => Name == "Host" ? "ambry" : "Ambry." + Name;
}

/// <summary>
/// The layout as data. A new edge is a change to this table, seen in review; the build keeps to it because transitive
/// references are off.
/// </summary>
internal static class ProjectTable
{
    /// <summary>Abstractions every project may log, measure and be configured through.</summary>
    public static readonly string[] CommonAssemblies =
    [
        "Microsoft.Extensions.Logging.Abstractions",
        "Microsoft.Extensions.Options",
        "Microsoft.Extensions.Diagnostics.Abstractions",
    ];

    public static readonly ProjectRow[] Rows =
    [
        new("Protocol", [], ["System.IO.Hashing"]),

        // Who may do what: asked by everything that lets somebody in, so it knows none of it.
        new("Access", [], []),
        new("Disks", ["Protocol"], []),
        new("Log", ["Protocol", "Disks"], ["System.IO.Hashing"]),
        new("Store", ["Protocol", "Disks", "Log"], []),
        new("ClusterMap", ["Protocol"], []),
        new("Coding", ["Protocol"], []),
        new("Network", ["Protocol"], ["Polly.Core"]),

        // Disks, for the disk that the token file lies on.
        new("Replication", ["Protocol", "Disks", "Log", "ClusterMap", "Coding", "Store"], []),
        new("Router", ["Protocol", "ClusterMap", "Coding"], []),

        // Its package carries these assemblies, and so lists their packages; see ClientPackageTests.
        new("Client", ["Protocol", "ClusterMap", "Coding", "Network", "Router"], ["Polly.Core", "System.IO.Hashing"]),

        // Log and Disks, for the faults that a shard turns into errors.
        new("Metadata", ["Protocol", "Disks", "Log"], []),
        new("Metadata.Storage", ["Protocol", "Disks", "Log", "Metadata"], ["LiteDB"]),

        // DotNext is handed its connections as ASP.NET's abstractions of them.
        new(
            "Metadata.Raft",
            ["Protocol", "Disks", "Log", "Metadata", "Metadata.Storage"],
            ["DotNext*", "Microsoft.AspNetCore.Connections.Abstractions", "Microsoft.Extensions.Features"]),

        // Access, because an object is only reached with a grant.
        new("Objects", ["Protocol", "Access", "Router", "Metadata"], ["Polly.Core"]),

        // Router and Objects, for the stored bytes of versions. Sites.Transport supplies connections and secrets.
        new("Sites", ["Protocol", "Router", "Metadata", "Objects"], []),

        // Access, for whom a signature proves.
        new("S3", ["Access"], ["Konscious.*", "System.IO.Hashing"]),

        // Shares no code with the server's side, so that each checks the other.
        new("S3.Client", [], []),

        // Disks, because a server hands the disks to its stores.
        new("Server", ["Protocol", "Disks", "Log", "Store", "ClusterMap", "Replication"], []),

        // Metadata, for its records. LayoutTests keeps the store itself out of reach.
        new("Gateway", ["S3", "Objects", "Metadata", "Protocol", "Access"], []) { UsesAspNet = true },

        // Gateway, Objects and S3, for ranges, conditions and sending content to slow clients.
        new("Handles", ["Protocol", "Access", "Router", "Objects", "S3", "Gateway"], []) { UsesAspNet = true },

        // Gateway, for reading requests and logging refused signatures as the S3 endpoint does.
        // Network, for the guard of outbound connections.
        new(
            "Identity",
            ["Protocol", "Access", "Network", "Metadata", "S3", "Gateway"],
            ["DnsClient", "Microsoft.IdentityModel.*", "System.DirectoryServices.Protocols", "YamlDotNet"])
        {
            UsesAspNet = true,
        },

        // Gateway, for the rules of bucket settings and encryption; Identity, for sealed secrets and master keys.
        new(
            "Import",
            [
                "Protocol", "Access", "Disks", "Coding", "Network", "Metadata", "Objects", "S3", "S3.Client", "Gateway",
                "Identity",
            ],
            ["MessagePack", "Polly.Core", "System.IO.Hashing"])
        {
            UsesAspNet = true,
        },

        // Gateway, for events and bucket documents; Identity, for sealed secrets; Network, for the outbound guard.
        new(
            "Feed",
            ["Protocol", "Access", "Network", "Metadata", "Objects", "S3", "S3.Client", "Gateway", "Identity"],
            [])
        {
            UsesAspNet = true,
        },

        // Keeps the client libraries of targets in. The embedded package lacks this project.
        new(
            "Feed.Brokers",
            ["Feed"],
            ["Confluent.Kafka", "MQTTnet", "NATS.*", "Npgsql", "RabbitMQ.Client", "StackExchange.Redis", "RESPite"])
        {
            UsesAspNet = true,
        },

        // Gateway writes the reports, but may not use the metadata store, which holds their schedule.
        new("Inventory", ["Protocol", "Metadata", "Objects", "S3", "Gateway"], []) { UsesAspNet = true },

        // Router and Objects, for the stored bytes of versions; Disks and S3.Client, for its targets.
        new(
            "Backup",
            [
                "Protocol", "Disks", "Router", "Metadata", "Objects", "S3.Client", "Access", "S3", "Gateway",
                "Identity", "Import", "Network",
            ],
            ["BouncyCastle.Cryptography"])
        {
            UsesAspNet = true,
        },

        // Keeps the Parquet library in. The embedded package lacks this project.
        new("Columnar", [], ["Parquet*"]),

        // The components, for their options records and the rules of their values.
        new(
            "Configuration",
            [
                "Protocol", "Access", "Disks", "Log", "Store", "ClusterMap", "Network", "Replication", "Router",
                "Metadata", "Metadata.Raft", "Objects", "S3", "Server", "Gateway", "Handles", "Identity", "Feed",
            ],
            ["System.CommandLine"])
        {
            UsesAspNet = true,
        },

        // Replaced under simulation. Identity and Gateway, for secrets and keys; Configuration, for addresses.
        new(
            "Sites.Transport",
            ["Protocol", "Network", "Metadata", "Sites", "S3", "Gateway", "Identity", "Configuration"],
            [])
        {
            UsesAspNet = true,
        },

        // What a process keeps up beside its requests.
        new(
            "Node",
            [
                "Protocol", "Access", "Disks", "Log", "Store", "ClusterMap", "Network", "Replication", "Router",
                "Metadata", "Metadata.Storage", "Metadata.Raft", "Objects", "S3", "Server", "Gateway", "Identity",
                "Configuration",
            ],
            ["YamlDotNet"])
        {
            UsesAspNet = true,
        },

        // Shared with ambryctl. Access, for actions and rights; ClusterMap, for the encodings of text files.
        new("Admin.Api", ["Protocol", "Access", "ClusterMap"], []),

        // The components that an operator inspects and changes.
        new(
            "Admin",
            [
                "Protocol", "Access", "Disks", "Log", "Store", "ClusterMap", "Replication", "Router", "Metadata",
                "Objects", "S3", "Server", "Gateway", "Identity", "Configuration", "Node", "Admin.Api", "S3.Client",
                "Import", "Feed", "Sites", "Inventory", "Backup",
            ],
            [])
        {
            UsesAspNet = true,
        },

        // Translates MinIO's admin API and its exports into IAM changes and admin operations.
        new(
            "Admin.Minio",
            [
                "Protocol", "Access", "Metadata", "Objects", "S3", "S3.Client", "Gateway",
                "Identity", "Import", "Feed", "Configuration", "Node", "Admin.Api", "Admin",
            ],
            [])
        {
            UsesAspNet = true,
        },

        // A client of the gateway and of the admin operations. Network, for the guard of calls to an OIDC provider.
        new(
            "WebConsole",
            [
                "Protocol", "Access", "Network", "Metadata", "S3", "Gateway", "Identity", "Configuration", "Admin.Api",
                "Admin",
            ],
            ["Markdig"])
        {
            UsesAspNet = true,
        },
        new(
            "Host",
            [
                "Protocol", "Access", "Disks", "Log", "Store", "ClusterMap", "Network", "Replication", "Router",
                "Metadata", "Metadata.Storage", "Metadata.Raft", "Objects", "S3", "Server", "Gateway", "Handles",
                "Identity", "Configuration", "Node", "Admin.Api", "Admin", "WebConsole", "Import", "Feed", "Sites",
                "Columnar", "Feed.Brokers", "Sites.Transport", "Inventory", "Admin.Minio", "Backup", "S3.Client",
            ],
            ["System.CommandLine", "OpenTelemetry*"])
        {
            UsesAspNet = true,
        },

        // It carries Host's assemblies as resources, and compiles against none; see EmbeddedPackageTests.
        new("S3.Embedded", [], [])
        {
            UsesAspNet = true,
        },
    ];

    /// <summary>
    /// The operator's tool: reading a stopped node's files needs the formats. Nothing that runs a node: what changes
    /// one goes through its admin listener. And the cluster map, which the operator writes. S3.Client, for the canary.
    /// </summary>
    public static readonly string[] ControlReferences =
        ["Protocol", "Disks", "Log", "Store", "ClusterMap", "Replication", "Access", "Admin.Api", "S3.Client"];

    /// <summary>Whether a package is in a list whose names may end in a star.</summary>
    public static bool Allows(IEnumerable<string> allowed, string package) => allowed.Any(name =>
        name.EndsWith('*') ? package.StartsWith(name[..^1], StringComparison.Ordinal) : package == name);
}
