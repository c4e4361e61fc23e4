using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using Ambry.Access;
using Ambry.Admin;
using Ambry.Configuration;
using Ambry.Host.Connections;
using Ambry.Host.Serving;
using Ambry.Host.Sessions;
using Ambry.Log;
using Ambry.Node.Cluster;

namespace Ambry.Host.Dev;

/// <summary>The command line of `ambry dev`: flags that override <see cref="DevDefaults"/>.</summary>
internal static class DevCommand
{
    private static readonly Option<string> Data = new("--data")
    {
        Description = "Folder that holds everything; made when missing.",
        HelpName = "DIR",
        DefaultValueFactory = _ => "./ambry-data",
    };

    private static readonly Option<string> Listen = new(DevFlags.NameOf(ServerSettings.S3Listen))
    {
        Description = "The address of the S3 listener.",
        HelpName = "HOST:PORT",
        DefaultValueFactory = _ => "127.0.0.1:9000",
    };

    private static readonly Option<string?> TlsCertificate = new(DevFlags.NameOf(ServerSettings.S3Certificate))
    {
        Description = "PEM file with the certificate of the S3 listener, and the chain to its authority behind it. "
            + "With it clients connect with TLS, over HTTP/1.1 or HTTP/2.",
        HelpName = "FILE",
    };

    private static readonly Option<string?> TlsKey = new(DevFlags.NameOf(ServerSettings.S3Key))
    {
        Description = "PEM file with the private key of that certificate.",
        HelpName = "FILE",
    };

    private static readonly Option<string> Admin = new(DevFlags.NameOf(ServerSettings.Admin))
    {
        Description = "Where health checks and operators connect. Operators show the token of "
            + $"{AdminToken.Variable}, else that in {AdminTokenFile.FileName} in the data folder; without the variable "
            + "none is needed on a loopback address.",
        HelpName = "HOST:PORT",
        DefaultValueFactory = _ => "127.0.0.1:9001",
    };

    private static readonly Option<string?> AdminTlsCertificate = new(DevFlags.NameOf(ServerSettings.AdminCertificate))
    {
        Description = "PEM file with the certificate of the admin listener, as --tls-certificate is that of the S3 "
            + "listener.",
        HelpName = "FILE",
    };

    private static readonly Option<string?> AdminTlsKey = new(DevFlags.NameOf(ServerSettings.AdminKey))
    {
        Description = "PEM file with the private key of that certificate.",
        HelpName = "FILE",
    };

    private static readonly Option<string> Region = new(DevFlags.NameOf(ServerSettings.S3Region))
    {
        Description = "Region that signatures must name.",
        HelpName = "NAME",
        DefaultValueFactory = _ => ServerSettings.S3Region.Absent!,
    };

    private static readonly Option<string[]> Domain = new(DevFlags.NameOf(ServerSettings.S3Domains))
    {
        Description = "Host name whose sub-domains are buckets (virtual-host style); may be repeated.",
        HelpName = "NAME",
    };

    private static readonly Option<IPNetwork[]> TrustedProxy = new("--trusted-proxy")
    {
        Description = "Address or range of a proxy whose X-Forwarded-For and -Proto are believed; may be repeated.",
        HelpName = "CIDR",
        CustomParser = result => result.Tokens.Select(text =>
        {
            if (!AddressRanges.TryParse(text.Value, out IPNetwork range))
            {
                result.AddError("--trusted-proxy must be an address or a range, such as 10.0.0.0/8");
            }

            return range;
        }).ToArray(),
    };

    private static readonly Option<string[]> CorsOrigin = new(DevFlags.NameOf(ServerSettings.S3CorsOrigins))
    {
        Description = "Origin whose pages may use buckets without CORS rules of their own, or '*'; may be repeated.",
        HelpName = "ORIGIN",
    };

    private static readonly Option<DurabilityMode> Durability = new(DevFlags.NameOf(ServerSettings.Durability))
    {
        Description = "When a write is answered: 'group' after an fdatasync that concurrent writes share, 'each' after "
            + "one of its own, 'interval' from the page cache (a power cut loses the last seconds).",
        HelpName = "group|each|interval",
        DefaultValueFactory = _ => DurabilityMode.Group,
        CustomParser = ParseDurability,
    };

    private static readonly Option<string> SegmentSize = Quantified(
        ServerSettings.SegmentSize,
        "Space that each partition takes of the disk at a time, and gives back at a time; 8MiB to 1GiB.");

    private static readonly Option<string> DeletedRetention = Quantified(
        ServerSettings.DeletedRetention,
        "How long the space of deleted objects is kept before it may be given back, such as 0s or 7d.");

    private static readonly Option<string> DeletedRetentionMin = Quantified(
        ServerSettings.DeletedRetentionMin, "The least that this retention shrinks to as the disk fills.");

    private static readonly Option<string> DefaultOwnership = new(DevFlags.NameOf(OwnershipSetting.Key))
    {
        Description = "The object ownership of a bucket that is created without one; ObjectWriter enables ACLs.",
        HelpName = "NAME",
        DefaultValueFactory = _ => OwnershipSetting.Key.Absent!.ObjectOwnership,
    };

    private static readonly Option<string> CompactionRate = Quantified(
        ServerSettings.CompactionRate, "Bytes a second that compaction copies at most; 0 for no limit.");

    private static readonly Option<string> ScrubRate = Quantified(
        ServerSettings.ScrubRate, "Bytes a second of stored data whose checksums are verified; 0 verifies none.");

    private static readonly Option<string> MetadataCache = Budget(
        ServerSettings.MetadataCache,
        defaults => defaults.MetadataStore.CacheBytes,
        "Memory for recently read keys, about 150 bytes each; more suits many millions of objects.");

    private static readonly Option<string> RouterMemory = Budget(
        ServerSettings.RouterMemory,
        defaults => defaults.RouterMemoryBytes,
        "Memory for the content of all requests; at least 16MiB.");

    /// <summary>The former name of <see cref="MetadataCache"/>.</summary>
    private static readonly Option<string> NameCache = new("--name-cache") { Hidden = true };

    private static readonly Option<string> AbandonedUploadsAfter = Quantified(
        ServerSettings.S3AbandonedUploadsAfter,
        "After how long without a new part a multipart upload is aborted, such as 7d; 0s for never.");

    private static readonly Option<string> OldUrlLifeMax = new(DevFlags.NameOf(ServerSettings.S3OldUrlLifeMax))
    {
        Description = "The longest life of a URL with signature version 2, such as 7d; 0s disables version 2.",
        HelpName = "DURATION",
    };

    private static readonly Option<bool> CacheUploads = new(DevFlags.NameOf(ServerSettings.CacheUploads))
    {
        Description = "Write all uploads through the page cache: their first read is faster, and uploads are slower.",
    };

    private static readonly Option<bool> HardDelete = new(DevFlags.NameOf(ServerSettings.HardDelete))
    {
        Description = "Overwrite deleted content with zeros once its retention is over.",
    };

    private static readonly Option<bool> KeysWithoutTls = new(DevFlags.NameOf(EncryptionSettings.WithoutTlsKey))
    {
        Description = EncryptionSettings.WithoutTlsKey.Meaning,
    };

    private static readonly Option<string?> Vault = new(DevFlags.NameOf(EncryptionSettings.VaultKey))
    {
        Description = EncryptionSettings.VaultKey.Meaning,
        HelpName = "URL",
    };

    private static readonly Option<string?> VaultToken = new(DevFlags.NameOf(EncryptionSettings.VaultTokenKey))
    {
        Description = EncryptionSettings.VaultTokenKey.Meaning,
        HelpName = "FILE",
    };

    private static readonly Option<bool> Verbose = new("--verbose", "-v")
    {
        Description = "Log every request.",
    };

    /// <summary>Built once, because building adds validators to the static options.</summary>
    private static readonly Lazy<Command> Built = new(Create);

    public static Command Verb => Built.Value;

    /// <summary>Gives another verb the flags that name neither the folder nor a listener.</summary>
    public static void ShareTuning(Command other)
    {
        Option[] own =
        [
            Data, Listen, TlsCertificate, TlsKey, Admin, AdminTlsCertificate, AdminTlsKey, Region, Domain, CorsOrigin,
        ];
        Verb.Options.Except(own).ToList().ForEach(other.Add);
        other.Validators.AddRange(Verb.Validators);
    }

    private static Command Create()
    {
        var command = new Command("dev", "Run everything in one process on one disk (the default verb).")
        {
            Data, Listen, TlsCertificate, TlsKey, Admin, AdminTlsCertificate, AdminTlsKey, Region, Domain,
            TrustedProxy, IdentityFlags.Listen, IdentityFlags.PrivateOrigin, IdentityFlags.AccessFile,
            MaintenanceFlags.BackupInterval, MaintenanceFlags.BackupsKept, MaintenanceFlags.ScanInterval,
            MaintenanceFlags.ScanRate,
            CorsOrigin, Durability, SegmentSize, DeletedRetention, DeletedRetentionMin, CompactionRate, ScrubRate,
            MetadataCache, NameCache, DefaultOwnership,
            AbandonedUploadsAfter, LifecycleFlags.Rate, LifecycleFlags.Day, HardDelete, CacheUploads, RouterMemory,
            KeysWithoutTls, Vault, VaultToken, OldUrlLifeMax, AcceptLossFlag.Option, Verbose,
        };
        AddPairCheck(command, TlsCertificate, TlsKey);
        AddPairCheck(command, AdminTlsCertificate, AdminTlsKey);
        AddAddressCheck(Listen);
        AddAddressCheck(Admin);
        AddTokenCheck();
        AddPairCheck(command, Vault, VaultToken);
        AddVaultCheck();
        AddBytesCheck(SegmentSize, DevLayout.SegmentBytesMin, DevLayout.SegmentBytesMax);
        AddBytesCheck(CompactionRate, 0, long.MaxValue);
        AddBytesCheck(ScrubRate, 0, long.MaxValue);
        AddBytesCheck(MetadataCache, 0, long.MaxValue);
        AddBytesCheck(RouterMemory, 16 << 20, long.MaxValue);
        AddBytesCheck(NameCache, 0, long.MaxValue);
        AddOwnershipCheck();
        AddDurationCheck(DeletedRetention);
        AddDurationCheck(DeletedRetentionMin);
        AddDurationCheck(OldUrlLifeMax);
        AddDurationCheck(AbandonedUploadsAfter);
        command.SetAction((parsed, token) => RunAsync(Read(parsed, parsed.GetValue(Data)!), token));
        return command;
    }

    private static Task<int> RunAsync(ServerOptions options, CancellationToken token)
    {
        var pool = PoolThreads.KeepOnePerCore();
        bool isNewStore = !DevFolder.HoldsStore(options.DataFolder);
        var process = new ServerProcess(options)
        {
            Pool = pool,
            ServesInline = SocketThreads.TryStartOnePerCore(),
            OnReady = (node, startup) => Console.Out.WriteAsync(Banner.Render(
                options, node.Secrets.Root!, startup, isTerminal: !Console.IsOutputRedirected, isNewStore)),
        };
        return process.RunAsync(token);
    }

    private static DurabilityMode ParseDurability(ArgumentResult result)
    {
        string text = result.Tokens[0].Value;
        if (!Enum.TryParse(text, ignoreCase: true, out DurabilityMode mode) || !Enum.IsDefined(mode))
        {
            result.AddError($"--durability: must be group, each or interval, not '{text}'.");
        }

        return mode;
    }

    private static void AddPairCheck(Command command, Option<string?> certificate, Option<string?> key) =>
        command.Validators.Add(result =>
        {
            if (result.GetResult(certificate) is null != result.GetResult(key) is null)
            {
                result.AddError($"{certificate.Name} and {key.Name} need each other.");
            }
        });

    private static void AddAddressCheck(Option<string> option) => option.Validators.Add(result =>
    {
        if (!ListenAddress.TryParse(result.GetValueOrDefault<string>() ?? "", out _, out string fault))
        {
            result.AddError($"{option.Name}: {fault}");
        }
    });

    private static void AddVaultCheck() => Vault.Validators.Add(result =>
    {
        if (EncryptionSettings.ParseEngine(result.GetValueOrDefault<string>()) is null)
        {
            result.AddError($"{Vault.Name}: must be {EncryptionSettings.VaultKey.Range}.");
        }
    });

    private static void AddOwnershipCheck() => DefaultOwnership.Validators.Add(result =>
    {
        if (OwnershipSetting.Find(result.GetValueOrDefault<string>()) is null)
        {
            result.AddError($"{DefaultOwnership.Name}: must be one of {OwnershipSetting.Choices}.");
        }
    });

    private static void AddTokenCheck() => Admin.Validators.Add(result =>
    {
        if (AdminToken.Read(Environment.GetEnvironmentVariable) is { } token
            && AdminToken.FaultOf(token) is { } fault)
        {
            result.AddError($"{Admin.Name}: {AdminToken.Variable} {fault}.");
        }
    });

    private static Option<string> Quantified(SettingsKey key, string description) => new(DevFlags.NameOf(key))
    {
        Description = description,
        HelpName = key.Type.ToUpperInvariant(),
        DefaultValueFactory = _ => key.Default!.Trim('"'),
    };

    private static Option<string> Budget(SettingsKey key, Func<ServerOptions, long> usual, string description)
    {
        Option<string> option = Quantified(key, $"{description} The default follows the memory limit.");
        option.DefaultValueFactory = _ => Quantity.Format(usual(DevDefaults.For("/")));
        return option;
    }

    private static void AddBytesCheck(Option<string> option, long least, long most) => option.Validators.Add(result =>
    {
        if (!Quantity.TryParseBytes(result.GetValueOrDefault<string>() ?? "", out long bytes))
        {
            result.AddError($"{option.Name}: not a number of bytes, such as 64MiB.");
        }
        else if (bytes < least || bytes > most)
        {
            result.AddError($"{option.Name}: must be between {least} and {most} bytes.");
        }
    });

    private static void AddDurationCheck(Option<string> option) => option.Validators.Add(result =>
    {
        if (!Quantity.TryParseDuration(result.GetValueOrDefault<string>() ?? "", out _))
        {
            result.AddError($"{option.Name}: not a duration such as 30s, 12h or 7d.");
        }
    });

    private static long ReadBytes(ParseResult parsed, Option<string> option)
    {
        Quantity.TryParseBytes(parsed.GetValue(option)!, out long bytes);
        return bytes;
    }

    private static TlsFiles? ReadTls(ParseResult parsed, Option<string?> certificate, Option<string?> key) =>
        parsed.GetValue(certificate) is { } file
            ? new TlsFiles(Path.GetFullPath(file), Path.GetFullPath(parsed.GetValue(key)!))
            : null;

    /// <summary>Reads the flags of this verb, or those that <see cref="ShareTuning"/> gave to another.</summary>
    public static ServerOptions Read(ParseResult parsed, string folder)
    {
        ServerOptions defaults = DevDefaults.For(Path.GetFullPath(folder));
        ListenAddress.TryParse(parsed.GetValue(Admin) ?? "", out var admin, out _);
        Quantity.TryParseDuration(parsed.GetValue(DeletedRetention)!, out TimeSpan retention);
        Quantity.TryParseDuration(parsed.GetValue(DeletedRetentionMin)!, out TimeSpan retentionMin);
        TlsFiles? adminTls = ReadTls(parsed, AdminTlsCertificate, AdminTlsKey);
        string? token = AdminToken.Read(Environment.GetEnvironmentVariable);
        Option<string> cache = parsed.GetResult(NameCache) is null ? MetadataCache : NameCache;
        return defaults with
        {
            S3 = ReadS3(parsed, defaults.S3!),
            Identity = IdentityFlags.Read(parsed, ReadTls(parsed, TlsCertificate, TlsKey)),
            Admin = (admin ?? defaults.Admin) with { IsSecure = adminTls is not null },
            AcceptedLoss = AcceptLossFlag.Read(parsed),
            AdminTls = adminTls,
            AdminTokens = token is null ? [] : [AdminTokenSetting.First(token)],
            Durability = parsed.GetValue(Durability),
            CachesUploads = parsed.GetValue(CacheUploads),
            SegmentBytes = ReadBytes(parsed, SegmentSize),
            Storage = new StorageSettings(
                retention,
                ReadBytes(parsed, CompactionRate),
                ReadBytes(parsed, ScrubRate),
                parsed.GetValue(HardDelete))
            {
                DeletedRetentionMin = retentionMin,
            },
            RouterMemoryBytes = ReadBytes(parsed, RouterMemory),
            MetadataStore = defaults.MetadataStore with { CacheBytes = ReadBytes(parsed, cache) },
            Maintenance = MaintenanceFlags.Read(parsed, defaults.Maintenance),
            Encryption = new EncryptionSettings
            {
                AllowsCustomerKeysWithoutTls = parsed.GetValue(KeysWithoutTls),
                VaultEngine = EncryptionSettings.ParseEngine(parsed.GetValue(Vault)),
                VaultTokenFile = parsed.GetValue(VaultToken) is { } file ? Path.GetFullPath(file) : null,
            },
            LogLevel = parsed.GetValue(Verbose) ? LogVerbosity.Debug : defaults.LogLevel,
        };
    }

    private static S3Options ReadS3(ParseResult parsed, S3Options defaults)
    {
        ListenAddress.TryParse(parsed.GetValue(Listen) ?? "", out var listen, out _);
        Quantity.TryParseDuration(parsed.GetValue(AbandonedUploadsAfter)!, out TimeSpan abandoned);
        TlsFiles? tls = ReadTls(parsed, TlsCertificate, TlsKey);
        return defaults with
        {
            Listen = (listen ?? defaults.Listen) with { IsSecure = tls is not null },
            Tls = tls,
            Region = parsed.GetValue(Region) ?? defaults.Region,
            Domains = parsed.GetValue(Domain) ?? [],
            TrustedProxies = parsed.GetValue(TrustedProxy) ?? [],
            CorsOrigins = parsed.GetValue(CorsOrigin) ?? [],
            AbandonedUploadsAfter = abandoned,
            DefaultOwnership = OwnershipSetting.Find(parsed.GetValue(DefaultOwnership)) ?? defaults.DefaultOwnership,
            OldUrlLifeMax = Quantity.TryParseDuration(parsed.GetValue(OldUrlLifeMax) ?? "", out TimeSpan life)
                ? life
                : defaults.OldUrlLifeMax,
            LifecycleRate = parsed.GetValue(LifecycleFlags.Rate),
            LifecycleDay = parsed.GetValue(LifecycleFlags.Day) ?? defaults.LifecycleDay,
        };
    }
}
