using System.Net;
using Ambry.Protocol;
using Ambry.Replication;

namespace Ambry.Configuration;

/// <summary>
/// Parses a configuration file into options. Validates each key and their combinations, and reports all errors at once.
/// Pure.
/// </summary>
internal sealed class ServerOptionsReader
{
    public const string AdminTokenVariable = AdminToken.Variable;

    /// <summary>Roles can be checked against the other keys only when these were read.</summary>
    private static readonly string[] RoleInputs =
        [ServerSettings.Roles.Name, ServerSettings.MetadataMembers.Name, "s3", "handle"];

    private readonly SettingsReader _file;
    private readonly string _folder;
    private readonly Func<string, string?> _environment;

    private ServerOptionsReader(SettingsReader file, string folder, Func<string, string?> environment)
    {
        _file = file;
        _folder = folder;
        _environment = environment;
    }

    /// <param name="folder">The file's folder, the base of relative paths.</param>
    public static ServerOptionsResult Read(
        ReadOnlyMemory<byte> utf8Json, string folder, Func<string, string?> environment)
    {
        var file = SettingsReader.Read(utf8Json, ServerSettings.All);
        ServerOptions options = new ServerOptionsReader(file, folder, environment).ToOptions();
        return new ServerOptionsResult(file.Faults.Count == 0 ? options : null, file.Faults);
    }

    private ServerOptions ToOptions()
    {
        IReadOnlyList<NodeRole> roles = _file.Require(ServerSettings.Roles, "what this process does")!;
        MetadataSettings metadataStore = ReadMetadata(roles);
        ListenAddress? admin = _file.Require(ServerSettings.Admin, "where health is asked for");
        DataNodeId? node = roles.Contains(NodeRole.Data) || metadataStore.Place == MetadataPlace.Member
            ? ReadNode()
            : null;
        var options = new ServerOptions
        {
            Roles = roles,
            Node = node,
            PeerListen = node is { } id ? _file.Get(ServerSettings.NodeListen) ?? ToListen(id) : null,
            DataCenter = new DataCenterId(
                (byte)_file.Require(ServerSettings.DataCenter, "the id of a data centre of the cluster map")),
            DataFolder = ToPath(_file.Require(ServerSettings.DataDir, "where this process keeps its files")) ?? "",
            FirstClusterMap = ToPath(_file.Get(ServerSettings.ClusterMap)),
            Admin = admin ?? new ListenAddress("localhost", 1),
            AdminTls = ReadTls("adminTls", ServerSettings.AdminCertificate, ServerSettings.AdminKey),
            AdminTokens = ReadAdminTokens(admin),
            KeyRing = ToPath(_file.Get(ServerSettings.KeyRing)),
            Encryption = EncryptionSettings.Read(_file, _folder),
            S3 = ReadS3(),
            Identity = IdentitySettings.Read(
                _file, ReadTls("iamTls", IdentitySettings.CertificateKey, IdentitySettings.PrivateKeyKey), ToPath),
            Handle = ReadHandle(),
            ClusterSecret = ReadClusterSecret(),
            PeerTls = ReadPeerTls(),
            Routes = _file.Get(ServerSettings.Routes)!,
            Durability = _file.Get(ServerSettings.Durability),
            CachesUploads = _file.Get(ServerSettings.CacheUploads),
            SegmentBytes = _file.Get(ServerSettings.SegmentSize),
            ReserveSpace = _file.Get(ServerSettings.ReserveSpace),
            Storage = new StorageSettings(
                _file.Get(ServerSettings.DeletedRetention),
                _file.Get(ServerSettings.CompactionRate),
                _file.Get(ServerSettings.ScrubRate),
                _file.Get(ServerSettings.HardDelete))
            {
                DeletedRetentionMin = _file.Get(ServerSettings.DeletedRetentionMin),
            },
            Replication = ReadReplication(),
            Maintenance = MaintenanceSettings.Read(_file),
            MetadataStore = metadataStore,
            RouterMemoryBytes = ReadBudget(ServerSettings.RouterMemory),
            DrainLimit = _file.Get(ServerSettings.DrainLimit),
            LogLevel = _file.Get(ServerSettings.LogLevel),
        };
        if (!RoleInputs.Any(_file.IsRefused))
        {
            CheckRoles(options);
        }

        return options;
    }

    private MetadataSettings ReadMetadata(IReadOnlyList<NodeRole> roles)
    {
        IReadOnlyList<DataNodeId>? members = _file.Get(ServerSettings.MetadataMembers);
        MetadataPlace place = (roles.Contains(NodeRole.Metadata), members) switch
        {
            (true, null) => MetadataPlace.Local,
            (true, _) => MetadataPlace.Member,
            (_, null) => MetadataPlace.None,
            _ => MetadataPlace.Client,
        };
        return new MetadataSettings(
            place,
            members ?? [],
            _file.Get(ServerSettings.MetadataShards),
            _file.Get(ServerSettings.MetadataBucketShards),
            ReadBudget(ServerSettings.MetadataCache),
            _file.Get(ServerSettings.MetadataElectionTimeout))
        {
            PeerTimeouts = PeerTimeouts.Read(_file),
            Limits = MetadataSettings.DefaultLimits with
            {
                BucketsPerOwner = _file.Get(ServerSettings.MetadataBucketsPerOwner),
                DocumentBytesPerOwner = _file.Get(ServerSettings.MetadataDocumentsPerOwner),
            },
        };
    }

    private long ReadBudget(SettingsKey<long> key) => _file.Find(key) as long? ?? MemoryBudget.OfProcess.DefaultOf(key);

    private DataNodeId ReadNode()
    {
        const string why = "it names this node for its peers";
        return new DataNodeId(
            _file.Require(ServerSettings.NodeHost, why) ?? "", _file.Require(ServerSettings.NodePort, why));
    }

    /// <summary>Binds an IP address as given. A host name may resolve to any address.</summary>
    private static ListenAddress ToListen(DataNodeId node) =>
        new(IPAddress.TryParse(node.Host, out _) || node.Host == "localhost" ? node.Host : "*", node.Port);

    private IReadOnlyList<AdminTokenSetting> ReadAdminTokens(ListenAddress? admin)
    {
        string? first = AdminToken.Read(_environment) ?? _file.Get(ServerSettings.AdminToken);
        IReadOnlyList<AdminTokenSetting> others = _file.Get(ServerSettings.AdminTokens)!;
        bool isRefused =
            _file.IsRefused(ServerSettings.AdminToken.Name) || _file.IsRefused(ServerSettings.AdminTokens.Name);
        if (AdminToken.FaultOf(first, others.Count > 0 || isRefused ? null : admin) is { } fault)
        {
            _file.AddFault(ServerSettings.AdminToken.Name, fault);
        }

        foreach (string wrong in AdminTokensReader.FaultsOf(others, hasFirst: first is not null || isRefused))
        {
            _file.AddFault(ServerSettings.AdminTokens.Name, wrong);
        }

        AdminTokenSetting[] own = first is null ? [] : [AdminTokenSetting.First(first)];
        return [.. own, .. others.Select(token => token with { File = ToPath(token.File) })];
    }

    private S3Options? ReadS3()
    {
        if (!_file.Has("s3"))
        {
            return null;
        }

        ListenAddress? listen = _file.Require(ServerSettings.S3Listen, "where S3 clients connect");
        TlsFiles? tls = ReadTls("s3Tls", ServerSettings.S3Certificate, ServerSettings.S3Key);
        return new S3Options(
            (listen ?? new ListenAddress("localhost", 1)) with { IsSecure = tls is not null },
            tls,
            _file.Get(ServerSettings.S3Region)!,
            _file.Get(ServerSettings.S3Domains)!,
            _file.Get(ServerSettings.S3CorsOrigins)!,
            _file.Get(ServerSettings.S3RequestLog))
        {
            AbandonedUploadsAfter = _file.Get(ServerSettings.S3AbandonedUploadsAfter),
            DefaultOwnership = _file.Get(OwnershipSetting.Key)!,
            LifecycleRate = _file.Get(ServerSettings.S3LifecycleRate),
            LifecycleDay = _file.Get(ServerSettings.S3LifecycleDay),
            TrustedProxies = _file.Get(ServerSettings.S3TrustedProxies)!,
            OldUrlLifeMax = _file.Get(ServerSettings.S3OldUrlLifeMax),
        };
    }

    /// <summary>Null when the listener has no TLS.</summary>
    private TlsFiles? ReadTls(string name, SettingsKey<string> certificate, SettingsKey<string> key)
    {
        if (!_file.Has(name))
        {
            return null;
        }

        string why = $"{name} needs certificate and key";
        return new TlsFiles(
            ToPath(_file.Require(certificate, why)) ?? "", ToPath(_file.Require(key, why)) ?? "");
    }

    private HandleOptions? ReadHandle()
    {
        if (!_file.Has("handle"))
        {
            return null;
        }

        ListenAddress? listen = _file.Require(ServerSettings.HandleListen, "where handle clients connect");
        TlsFiles? tls = ReadTls("handleTls", ServerSettings.HandleCertificate, ServerSettings.HandleCertificateKey);
        var options = new HandleOptions
        {
            Listen = (listen ?? new ListenAddress("localhost", 1)) with { IsSecure = tls is not null },
            Tls = tls,
            Key = _file.Get(ServerSettings.HandleKey),
            MoreKeys = _file.Get(ServerSettings.HandleKeys)!,
            KeyFile = ToPath(_file.Get(ServerSettings.HandleKeyFile)),
            Accounts = _file.Get(ServerSettings.HandleAccounts)!,
            PublicUrl = _file.Get(ServerSettings.HandlePublicUrl),
            CorsOrigins = _file.Get(ServerSettings.HandleCorsOrigins)!,
            CacheTtl = _file.Get(ServerSettings.HandleCacheTtl),
            SignedUrlTtl = _file.Get(ServerSettings.HandleSignedUrlTtl),
            ChunkTtl = _file.Get(ServerSettings.HandleChunkTtl),
        };
        _file.AddFaults(HandleOptionsRules.Validate(options));
        return options;
    }

    private ReplicationOptions ReadReplication() => new()
    {
        InterMode = _file.Get(ServerSettings.ReplicationMode),
        WorkersWithin = _file.Get(ServerSettings.WorkersWithin),
        WorkersBetween = _file.Get(ServerSettings.WorkersBetween),
        BytesPerSecondWithin = _file.Get(ServerSettings.RateWithin),
        BytesPerSecondBetween = _file.Get(ServerSettings.RateBetween),
    };

    private ClusterSecretSettings? ReadClusterSecret()
    {
        // One line of a systemd unit file may list several secrets.
        string? text = _environment(ClusterSecretSettings.Variable) is { Length: > 0 } given
            ? string.Join('\n', given.Split((char[])[' ', ',', '\n'], StringSplitOptions.RemoveEmptyEntries))
            : null;
        string? file = ToPath(_file.Get(ServerSettings.ClusterSecretFile));
        if (text is not null || file is not null)
        {
            return new ClusterSecretSettings(text, file, _file.Get(ServerSettings.ClusterSecretRequired));
        }

        if (_file.Has(ServerSettings.ClusterSecretRequired.Name)
            && !_file.IsRefused(ServerSettings.ClusterSecretFile.Name))
        {
            _file.AddFault(
                ServerSettings.ClusterSecretRequired.Name,
                $"means nothing without {ServerSettings.ClusterSecretFile.Name}");
        }

        return null;
    }

    private PeerTlsFiles? ReadPeerTls()
    {
        if (!_file.Has("peerTls"))
        {
            return null;
        }

        const string why = "peerTls needs certificate, key and authority";
        string? certificate = ToPath(_file.Require(ServerSettings.PeerCertificate, why));
        string? key = ToPath(_file.Require(ServerSettings.PeerKey, why));
        string? authority = ToPath(_file.Require(ServerSettings.PeerAuthority, why));
        return new PeerTlsFiles(certificate ?? "", key ?? "", authority ?? "")
        {
            Refused = ToPath(_file.Get(ServerSettings.PeerRefused)),
        };
    }

    private void CheckRoles(ServerOptions options)
    {
        bool isGateway = options.Has(NodeRole.Gateway);
        bool isMember = options.MetadataStore.Place == MetadataPlace.Member;
        if (isGateway && options.S3 is null && options.Handle is null)
        {
            _file.AddFault(ServerSettings.Roles.Name, "gateway needs s3.listen or handle.listen");
        }

        if (isGateway && options.S3 is null && _file.Has("s3Tls"))
        {
            _file.AddFault("s3Tls", $"means nothing without {ServerSettings.S3Listen.Name}");
        }

        if (isGateway && options.Handle is null && _file.Has("handleTls"))
        {
            _file.AddFault("handleTls", $"means nothing without {ServerSettings.HandleListen.Name}");
        }

        bool isNamed = !_file.IsRefused(ServerSettings.NodeHost.Name) && !_file.IsRefused(ServerSettings.NodePort.Name);
        CheckMetadata(options.MetadataStore, isNamed ? options.Node : null, isGateway && options.S3 is not null);
        CheckUnused(_file.Has("s3") && !isGateway, "s3", "gateway");
        CheckUnused(_file.Has("s3Tls") && !isGateway, "s3Tls", "gateway");
        CheckUnused(_file.Has("handle") && !isGateway, "handle", "gateway");
        CheckUnused(_file.Has("handleTls") && !isGateway, "handleTls", "gateway");
        CheckUnused(_file.Has("node") && !options.Has(NodeRole.Data) && !isMember, "node", "data");
    }

    private void CheckMetadata(MetadataSettings metadataStore, DataNodeId? self, bool hasS3)
    {
        string roles = ServerSettings.Roles.Name;
        string members = ServerSettings.MetadataMembers.Name;
        switch (metadataStore.Place)
        {
            case MetadataPlace.None when hasS3:
                _file.AddFault(roles, $"the S3 gateway needs the metadata store: add \"metadata\", or list {members}");
                break;
            case MetadataPlace.Local when !hasS3:
                _file.AddFault(
                    roles,
                    $"metadata without an S3 gateway in the same process answers nobody: list {members}, or [] to wait "
                    + "until this one is added");
                break;
            case MetadataPlace.Client when metadataStore.Members.Count == 0:
                _file.AddFault(members, "must name a member: only a member may wait to be added");
                break;
            case MetadataPlace.Member when metadataStore.Members.Count > 0 && self is { } id
                && !metadataStore.Members.Contains(id):
                _file.AddFault(
                    members, $"does not contain this node, {id}; leave the list empty for one that is added later");
                break;
            default:
                break;
        }
    }

    private void CheckUnused(bool isUnused, string key, string role)
    {
        if (isUnused)
        {
            _file.AddFault(key, $"means nothing without the role \"{role}\"");
        }
    }

    private string? ToPath(string? path) => path is null ? null : Path.GetFullPath(path, _folder);
}

/// <param name="Options">Null when there are errors.</param>
/// <param name="Faults">The errors, each with its key.</param>
internal sealed record ServerOptionsResult(ServerOptions? Options, IReadOnlyList<string> Faults);
