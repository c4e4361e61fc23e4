using System.CommandLine;

namespace Ambry.Configuration;

/// <summary>
/// Translates MinIO's flags and variables into keys. It runs after the other layers, so that a key's own flag overrides
/// MinIO's flag, and its own variable MinIO's variable. Not thread safe.
/// </summary>
/// <param name="environment">All variables of the process.</param>
internal sealed class MinioSetup(
    SettingsReader settings,
    ParseResult parsed,
    MinioVariables variables,
    IReadOnlyDictionary<string, string> environment)
{
    private const string UserVariable = "MINIO_ROOT_USER";
    private const string PasswordVariable = "MINIO_ROOT_PASSWORD";
    private const string VolumesVariable = "MINIO_VOLUMES";
    private const string DomainVariable = "MINIO_DOMAIN";
    private const string OriginsVariable = "MINIO_API_CORS_ALLOW_ORIGIN";

    /// <summary>MinIO's default, which many compose files repeat.</summary>
    private const string PublicPassword = "minioadmin";

    /// <summary>Null unless the drives are URLs, which are read once the S3 port is known.</summary>
    private (string[] Patterns, SettingsOrigin Origin)? _urls;
    private StoredSettings? _stored;
    private string? _kmsSecret;

    /// <summary>The first that is set applies.</summary>
    public static string[] RegionVariables { get; } = ["MINIO_SITE_REGION", "MINIO_REGION", "MINIO_REGION_NAME"];

    /// <summary>Finds MinIO's stored settings by the store's folders and the secret of its KMS.</summary>
    public required Func<string[], string?, Task<StoredSettings?>> ReadStoredAsync { get; init; }

    /// <exception cref="StartupException">A setting is invalid, or asks for a protection that is missing.</exception>
    public async Task ReadAsync(CancellationToken token)
    {
        if (await ReadFolderAsync(token) is null && _urls is null)
        {
            settings.AddUsageFault($"Option '--config' is required, or a folder, or {VolumesVariable}."
                + (settings.IsGiven(TierSettings.FastKey.Name) ? " Name the slow folders before --fast." : ""));
            return;
        }

        settings.SetDefault(
            ModeSettings.Minio,
            new(ReadMetricsAccess(), ReadPublicUrl()) { Stored = _stored, KmsSecret = () => _kmsSecret });
        ReadCertificate();
        ReadAuthorities();
        ReadRegion();
        await ReadAddressAsync(S3Settings.Listen, MinioFlags.Address, "MINIO_ADDRESS", token);
        ReadBitnamiPort();
        ReadDomains();
        new MinioLdapVariables(settings, variables).Read();
        string[] buckets = variables.FindList(DefaultBuckets.Variable);
        settings.SetDefault(ModeSettings.Buckets, DefaultBuckets.Parse(buckets, settings.Warnings));
        IReadOnlyDictionary<string, string> withKeys = await ReadRootKeysAsync(token);
        settings.SetDefault(ModeSettings.Variables, withKeys.GetValueOrDefault);
        await ReadUrlsAsync(token);
        ReadOrigins(withKeys);
        ReadBrowser();
        await OpenIdReader.ReadVariablesAsync(settings, variables, token);
        ReadEncryption();
        MinioUploadExpiry.Read(settings, variables);
        await ReadConsoleAsync(token);
        var targets = new MinioTargets(settings.Get(ModeSettings.TargetTypes)!);
        var defined = targets.Read(variables, settings.Warnings);
        settings.SetDefault(ModeSettings.Targets, _stored?.TakeTargets(defined, targets) ?? defined);
        bool isPassed = variables.Find("MINIO_OPTS") is not { } flags || MinioFlags.AreGiven(flags, parsed);
        Warn(isPassed ? null : "MINIO_OPTS has no effect: only the flags on the command line count.");
        settings.Warnings.AddRange(variables.Warnings);
        settings.Warnings.AddRange(MinioFlags.FindUnsupported(parsed));
        settings.Warnings.AddRange(UnsupportedVariables.Explain(variables, targets));
    }

    /// <summary>Returns the data folder; null when no layer names one.</summary>
    private async Task<string?> ReadFolderAsync(CancellationToken token)
    {
        string[] listed = variables.Find(VolumesVariable, "MINIO_ENDPOINTS")
            ?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];
        if (parsed.GetValue(MinioFlags.Folders) is { Length: > 0 } given)
        {
            await ReadDrivesAsync(given, SettingsOrigin.Flag("DIR"), token);
            bool isOverridden = listed.Length > 0 && !listed.SequenceEqual(given);
            Warn(isOverridden ? $"{VolumesVariable} has no effect: the command line names the folder." : null);
        }
        else if (listed.Length > 0)
        {
            string name = variables.Find(VolumesVariable) is null ? "MINIO_ENDPOINTS" : VolumesVariable;
            await ReadDrivesAsync(listed, SettingsOrigin.Variable(name), token);
        }

        return settings.IsGiven(ServerSettings.DataDir.Name) ? settings.GetPath(ServerSettings.DataDir) : null;
    }

    private async Task ReadDrivesAsync(string[] drives, SettingsOrigin origin, CancellationToken token)
    {
        MinioFolder.RefuseStrayWords(drives, variables.Locate(origin.Name));
        if (Array.Exists(drives, ClusterLine.IsUrl))
        {
            _urls = (drives, origin);
            return;
        }

        string[] folders = await MinioFolder.ChooseAsync(AddFast(drives));
        settings.Set(ServerSettings.DataDir, folders[0], origin);
        if (settings.OriginOf(ServerSettings.DataDir.Name) == origin)
        {
            bool isNested = folders.Any(folder => MinioFolder.DriveOf(folder) is not null);
            _kmsSecret = isNested ? await variables.FindKmsSecretAsync(token) : null;
            _stored = await ReadStoredAsync(folders, _kmsSecret);
        }

        _stored?.AddTo(variables);
        if (folders.Length > 1 && settings.OriginOf(ServerSettings.DataDir.Name) == origin)
        {
            UseDiskSet(folders);
        }
    }

    /// <summary>A fast folder may be among the others too.</summary>
    private string[] AddFast(string[] drives)
    {
        string[] fast = TierSettings.ListFast(settings);
        if (fast is [])
        {
            return drives;
        }

        if (Array.Find(fast, word => ClusterLine.IsUrl(word) || string.IsNullOrWhiteSpace(word)) is { } other)
        {
            throw new StartupException($"the fast disk '{other}' must be a folder, like the other disks.");
        }

        fast = Array.ConvertAll(fast, MinioFolder.ToFullPath);
        string[] named = [.. drives.SelectMany(Ellipsis.Expand).Select(d => d is "" ? d : MinioFolder.ToFullPath(d))];
        settings.SetDefault(ModeSettings.FastFolders, fast);
        return named.Except(fast).Count() is < 3 and var slow
            ? throw new StartupException($"fast disks need at least three slow ones, and there are {slow}.")
            : [.. named, .. fast.Except(named)];
    }

    private async Task ReadUrlsAsync(CancellationToken token)
    {
        if (_urls is not var (patterns, origin))
        {
            return;
        }

        LineOptions line = await LineSetup.ReadAsync(settings, patterns, token);
        settings.Set(ServerSettings.DataDir, line.Self.Folders[0], origin);
        if (settings.OriginOf(ServerSettings.DataDir.Name) != origin)
        {
            throw new StartupException($"{settings.NameOf(ServerSettings.DataDir)} does not go with URLs.");
        }

        if (line.Line.Machines.Any(machine => machine.Fast.Count > 0))
        {
            settings.SetDefault(ModeSettings.FastFolders, [.. line.Self.Fast.Select(MinioFolder.ToFullPath)]);
        }

        settings.SetDefault(ModeSettings.Line, line);
        UseDiskSet(line.Self.Folders);
    }

    private void UseDiskSet(IEnumerable<string> folders)
    {
        const string Variable = "MINIO_STORAGE_CLASS_STANDARD";
        settings.SetDefault(ModeSettings.Folders, [.. folders.Select(MinioFolder.ToFullPath)]);

        // As in a cluster: the copies on their way to the nodes need memory too, and a slow peer must not stop a pull.
        settings.SetDefault(ServerSettings.RouterMemory, ModeSettings.MemoryOf(settings).RouterBytes);
        settings.SetDefault(PeerSettings.WorkersWithin, 2);
        if (variables.Find(Variable) is not { } text)
        {
            return;
        }

        if (text.Split(':') is not ["EC", var digits] || !byte.TryParse(digits, out byte parity))
        {
            throw new StartupException($"{Variable} must be like EC:2.");
        }

        int nearest = Math.Clamp((int)parity, 1, Protocol.ErasureCode.ParityMax);
        settings.Set(DiskSetOptions.ParityKey, nearest, SettingsOrigin.Variable(Variable));
        Warn(nearest == parity ? null : $"{Variable}={text} is not supported: EC:{nearest} applies.");
    }

    private void ReadRegion()
    {
        foreach (string name in RegionVariables)
        {
            if (variables.Find(name) is not { } region)
            {
                continue;
            }

            if (region.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.'))
            {
                settings.Set(S3Settings.Region, region, SettingsOrigin.Variable(name));
            }
            else
            {
                Warn($"{name} has no effect: a region has only letters, digits, '.', '-' and '_'.");
            }
        }
    }

    private void ReadEncryption()
    {
        const string Variable = "MINIO_KMS_AUTO_ENCRYPTION";
        if (variables.Find(Variable) is { } value)
        {
            bool isOn = !UnsupportedVariables.IsOff(value);
            settings.Set(S3Settings.AutoEncryption, isOn, SettingsOrigin.Variable(Variable));
            Warn(isOn && settings.Has("handle") ? $"{Variable} has no effect on the blobs of the handle API." : null);
        }
    }

    /// <summary>MinIO allows every origin. With a public password, any web page could then sign as root.</summary>
    private void ReadOrigins(IReadOnlyDictionary<string, string> withKeys)
    {
        if (variables.FindList(OriginsVariable) is { Length: > 0 } named)
        {
            settings.Set(S3Settings.CorsOrigins, named, SettingsOrigin.Variable(OriginsVariable));
        }

        if (withKeys.GetValueOrDefault(RootCredentials.SecretKeyVariable)?.Trim() != PublicPassword)
        {
            settings.SetDefault(S3Settings.CorsOrigins, ["*"]);
            return;
        }

        Warn($"the root password is {PublicPassword}, which is public: anybody who reaches this server is root. "
            + $"Change {PasswordVariable}. Until then, only the origins in {OriginsVariable} are allowed.");
    }

    /// <summary>MinIO's URL leads to the root of the console's listener.</summary>
    private void ReadBrowser()
    {
        const string onOrOff = "MINIO_BROWSER";
        const string address = "MINIO_BROWSER_REDIRECT_URL";
        if (variables.Find(onOrOff) is { } value)
        {
            bool isOn = !UnsupportedVariables.IsOff(value);
            settings.Set(ConsoleSettings.EnabledKey, isOn, SettingsOrigin.Variable(onOrOff));
        }

        if (ConsoleSettings.ParseUrl(variables.Find(address)) is { } url)
        {
            settings.Set(ConsoleSettings.UrlKey, $"{url.AbsoluteUri}console/", SettingsOrigin.Variable(address));
        }
        else if (variables.Find(address) is not null)
        {
            Warn($"{address} has no effect: it must be like https://example.com/storage.");
        }
    }

    /// <summary>The console's address also serves the admin API, with the certificate of the S3 listener.</summary>
    private async Task ReadConsoleAsync(CancellationToken token)
    {
        int port = settings.Get(S3Settings.Listen)!.Port;
        settings.SetDefault(ServerSettings.Admin, new("127.0.0.1", port + (port < ushort.MaxValue ? 1 : -1)));
        if (!await ReadAddressAsync(ServerSettings.Admin, MinioFlags.ConsoleAddress, "MINIO_CONSOLE_ADDRESS", token))
        {
            return;
        }

        if (!settings.Has("adminTls") && settings.GetPath(S3Settings.Certificate) is { } certificate
            && settings.GetPath(S3Settings.PrivateKey) is { } key)
        {
            settings.SetDefault(ServerSettings.AdminCertificate, certificate);
            settings.SetDefault(ServerSettings.AdminKey, key);
        }
    }

    /// <summary>Returns whether the flag or the variable is set.</summary>
    private async Task<bool> ReadAddressAsync(
        SettingsKey<ListenAddress> key, Option<string?> flag, string variable, CancellationToken token)
    {
        (string? given, string? fallback) = (parsed.GetValue(flag), variables.Find(variable));
        if ((given ?? fallback)?.Trim() is not { Length: > 0 } text)
        {
            return false;
        }

        SettingsOrigin origin = given is null ? SettingsOrigin.Variable(variable) : SettingsOrigin.Flag(flag.Name);
        if (key == ServerSettings.Admin && text.EndsWith(":0", StringComparison.Ordinal))
        {
            Warn($"{origin.Name} has no effect: the admin API takes no random port.");
            return false;
        }

        settings.Set(key, await MinioAddress.ParseAsync(text, origin.Name, token), origin);
        return true;
    }

    private void ReadBitnamiPort()
    {
        const string Variable = "MINIO_API_PORT_NUMBER";
        if (variables.Find(Variable) is not { } port)
        {
            return;
        }

        if (ListenAddress.TryParse($"*:{port}", out ListenAddress? address, out _))
        {
            settings.Set(S3Settings.Listen, address!, SettingsOrigin.Variable(Variable));
        }
        else
        {
            Warn($"{Variable} has no effect: it is not a port.");
        }
    }

    /// <summary>Charts pass --certs-dir also without TLS, so an empty folder means plain HTTP.</summary>
    private void ReadCertificate()
    {
        string? given = parsed.GetValue(MinioFlags.CertsDir);
        string? home = settings.Has("s3Tls") ? null : environment.GetValueOrDefault("HOME");
        if ((given ?? (home is null ? null : Path.Combine(home, ".minio", "certs"))) is not { Length: > 0 } folder)
        {
            return;
        }

        folder = Path.GetFullPath(folder);
        (string certificate, string key) = (Path.Combine(folder, "public.crt"), Path.Combine(folder, "private.key"));
        if (Path.Exists(certificate) != Path.Exists(key))
        {
            throw new StartupException($"{folder} must hold both public.crt and private.key, or neither.");
        }

        if (Path.Exists(key))
        {
            SettingsOrigin origin = given is null ? SettingsOrigin.Default : SettingsOrigin.Flag("--certs-dir");
            settings.Set(S3Settings.Certificate, certificate, origin);
            settings.Set(S3Settings.PrivateKey, key, origin);
        }
        else if (given is not null && !settings.Has("s3Tls"))
        {
            Warn($"TLS is off: {folder} has no readable public.crt and private.key.");
        }
    }

    /// <summary>MinIO also trusts its own certificate, which servers that replicate often share.</summary>
    private void ReadAuthorities()
    {
        string? folder = parsed.GetValue(MinioFlags.CertsDir)
            ?? (environment.GetValueOrDefault("HOME") is { } home ? Path.Combine(home, ".minio", "certs") : null);
        string[] places = folder is null or "" ? [] : [Path.Combine(folder, "CAs"), Path.Combine(folder, "public.crt")];
        if (Array.FindAll(places, Path.Exists) is { Length: > 0 } found)
        {
            settings.SetDefault(OutboundSettings.AuthoritiesKey, found);
        }
    }

    private void ReadDomains()
    {
        string[] listed = variables.FindList(DomainVariable);
        string[] domains = Array.FindAll(listed, domain => Uri.CheckHostName(domain) == UriHostNameType.Dns);
        foreach (string other in listed.Except(domains))
        {
            Warn($"{DomainVariable}: '{other}' has no effect: it is not a host name such as s3.example.com.");
        }

        if (domains.Length > 0)
        {
            settings.Set(S3Settings.Domains, domains, SettingsOrigin.Variable(DomainVariable));
        }
    }

    private Uri? ReadPublicUrl() => variables.Find("MINIO_SERVER_URL") switch
    {
        null => null,
        var text when Uri.TryCreate(text, UriKind.Absolute, out Uri? url)
            && url is { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "" } => url,
        _ => throw new StartupException("MINIO_SERVER_URL must be like https://s3.example.com, without a path."),
    };

    private bool ReadMetricsAccess()
    {
        string? type = variables.Find("MINIO_PROMETHEUS_AUTH_TYPE")?.ToLowerInvariant();
        bool isKnown = type is null or "jwt" or "public";
        Warn(isKnown ? null : "MINIO_PROMETHEUS_AUTH_TYPE is not jwt or public: jwt applies.");
        return type == "public";
    }

    /// <summary>Returns the environment with MinIO's root keys under Ambry's names.</summary>
    private async Task<IReadOnlyDictionary<string, string>> ReadRootKeysAsync(CancellationToken token)
    {
        string? user = await ReadKeyAsync(UserVariable, "MINIO_ACCESS_KEY", token);
        string? password = await ReadKeyAsync(PasswordVariable, "MINIO_SECRET_KEY", token);
        if (user is null && password is null)
        {
            bool hasOwn = environment.GetValueOrDefault(RootCredentials.AccessKeyVariable) is { Length: > 0 };
            Warn(hasOwn ? null : $"{UserVariable} is not set: the root keys are random, and minioadmin does not work.");
            return environment;
        }

        if (user is not { Length: >= RootCredentials.AccessKeyLengthMin }
            || password is not { Length: >= RootCredentials.SecretKeyLengthMin })
        {
            throw new StartupException(
                $"set both {UserVariable}, with at least {RootCredentials.AccessKeyLengthMin} characters, and "
                + $"{PasswordVariable}, with at least {RootCredentials.SecretKeyLengthMin}.");
        }

        var merged = new Dictionary<string, string>(environment);
        AddKey(merged, RootCredentials.AccessKeyVariable, UserVariable, user);
        AddKey(merged, RootCredentials.SecretKeyVariable, PasswordVariable, password);
        return merged;
    }

    private async Task<string?> ReadKeyAsync(string name, string olderName, CancellationToken token)
    {
        if (await variables.FindSecretAsync(name, token) is not { } value)
        {
            return await variables.FindSecretAsync(olderName, token);
        }

        variables.Find($"{olderName}_FILE");
        Warn((variables.Find(olderName) ?? value) == value ? null : $"{name} overrides {olderName}.");
        return value;
    }

    private static void AddKey(Dictionary<string, string> merged, string ownName, string minioName, string value)
    {
        if (merged.GetValueOrDefault(ownName)?.Trim() is { Length: > 0 } own && own != value)
        {
            throw new StartupException($"{ownName} and {minioName} differ; set only one of them.");
        }

        merged[ownName] = value;
    }

    private void Warn(string? line)
    {
        if (line is not null)
        {
            settings.Warnings.Add(line);
        }
    }
}
