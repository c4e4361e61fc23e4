using System.CommandLine;
using Ambry.Configuration;
using Ambry.Host.Dev;
using Ambry.Host.Sessions;

namespace Ambry.Host.Minio;

/// <summary>Translates MinIO's flags and variables into the options of `ambry dev`. Not thread safe.</summary>
/// <param name="environment">All variables of the process.</param>
internal sealed class MinioSetup(
    ParseResult parsed, MinioVariables variables, IReadOnlyDictionary<string, string> environment)
{
    private const string UserVariable = "MINIO_ROOT_USER";
    private const string PasswordVariable = "MINIO_ROOT_PASSWORD";
    private const string OriginsVariable = "MINIO_API_CORS_ALLOW_ORIGIN";

    /// <summary>MinIO's default, which many compose files repeat.</summary>
    private const string PublicPassword = "minioadmin";

    private readonly List<string> _warnings = [];

    /// <summary>One line for each setting that is unsafe or has no effect.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>Empty when neither the command line nor MINIO_VOLUMES names a drive.</summary>
    public string[] FindDrives()
    {
        string[] listed = variables.Find("MINIO_VOLUMES")?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];
        return parsed.GetValue(MinioFlags.Folders) is { Length: > 0 } given ? given : listed;
    }

    /// <exception cref="StartupException">A setting is invalid, or asks for a protection that is missing.</exception>
    public async Task<ServerOptions> ReadAsync(CancellationToken token)
    {
        ServerOptions tuned = DevCommand.Read(parsed, MinioFolder.Choose(FindDrives()));
        if (tuned.AdminTokens is [{ Text: { } text }] && AdminToken.FaultOf(text) is { } fault)
        {
            throw new StartupException($"{AdminToken.Variable} {fault}.");
        }

        var minio = new MinioOptions(ReadMetricsAccess(), ReadPublicUrl());
        S3Options s3 = ReadS3(tuned.S3!, minio.PublicUrl);
        ListenAddress? console = ReadAddress(MinioFlags.ConsoleAddress, "MINIO_CONSOLE_ADDRESS", s3.Tls);
        IReadOnlyDictionary<string, string> withKeys = await ReadRootKeysAsync(token);
        ServerOptions options = tuned with
        {
            Minio = minio,
            S3 = s3 with { CorsOrigins = ReadOrigins(withKeys) },
            Identity = IdentityFlags.Read(parsed, s3.Tls),
            Admin = console ?? tuned.Admin with { Port = s3.Listen.Port + (s3.Listen.Port < ushort.MaxValue ? 1 : -1) },
            AdminTls = console is null ? null : s3.Tls,
            Variables = withKeys.GetValueOrDefault,
        };
        Warn(console is null ? null : "there is no web console: --console-address serves the admin API of ambryctl.");
        Warn(MinioFolder.FindBucketFolders(options.DataFolder, s3.Buckets));
        _warnings.AddRange([.. MinioFlags.FindUnsupported(parsed), .. UnsupportedVariables.Explain(variables)]);
        return options;
    }

    private S3Options ReadS3(S3Options tuned, Uri? publicUrl)
    {
        TlsFiles? tls = FindCertificate();
        string? region = variables.Find("MINIO_SITE_REGION", "MINIO_REGION", "MINIO_REGION_NAME");
        if (region is not null && !region.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'))
        {
            throw new StartupException($"the region '{region}' may have only letters, digits, '-' and '_'.");
        }

        return tuned with
        {
            Listen = ReadAddress(MinioFlags.Address, "MINIO_ADDRESS", tls)
                ?? tuned.Listen with { Host = "*", IsSecure = tls is not null },
            Tls = tls,
            Region = region ?? tuned.Region,
            AcceptsAnyRegion = region is null,
            Domains = ReadDomains(publicUrl),
            Buckets = DefaultBuckets.Parse(variables.FindList(DefaultBuckets.Variable)),
        };
    }

    /// <summary>MinIO allows every origin. With a public password, any web page could then sign as root.</summary>
    private string[] ReadOrigins(IReadOnlyDictionary<string, string> withKeys)
    {
        string[] named = variables.FindList(OriginsVariable);
        if (withKeys.GetValueOrDefault(RootCredentials.SecretKeyVariable)?.Trim() != PublicPassword)
        {
            return named.Length > 0 ? named : ["*"];
        }

        Warn($"the root password is {PublicPassword}, which is public: anybody who reaches this server is root. "
            + $"Change {PasswordVariable}. Until then, only the origins in {OriginsVariable} are allowed.");
        return named;
    }

    private ListenAddress? ReadAddress(Option<string?> flag, string variable, TlsFiles? tls)
    {
        string? fallback = variables.Find(variable);
        if ((parsed.GetValue(flag) ?? fallback)?.Trim() is not { } text)
        {
            return null;
        }

        return ListenAddress.TryParse(text.StartsWith(':') ? $"*{text}" : text, out var address, out string fault)
            ? address! with { IsSecure = tls is not null }
            : throw new StartupException($"{(parsed.GetValue(flag) is null ? variable : flag.Name)}: {fault}");
    }

    /// <summary>Charts pass --certs-dir also without TLS, so an empty folder means plain HTTP.</summary>
    private TlsFiles? FindCertificate()
    {
        string? given = parsed.GetValue(MinioFlags.CertsDir);
        string? home = environment.GetValueOrDefault("HOME");
        if ((given ?? (home is null ? null : Path.Combine(home, ".minio", "certs"))) is not { Length: > 0 } folder)
        {
            return null;
        }

        folder = Path.GetFullPath(folder);
        var files = new TlsFiles(Path.Combine(folder, "public.crt"), Path.Combine(folder, "private.key"));
        if (Path.Exists(files.Certificate) != Path.Exists(files.Key))
        {
            throw new StartupException($"{folder} must hold both public.crt and private.key, or neither.");
        }

        bool isFound = Path.Exists(files.Key);
        Warn(isFound || given is null ? null : $"TLS is off: {folder} has no readable public.crt and private.key.");
        return isFound ? files : null;
    }

    private string[] ReadDomains(Uri? publicUrl)
    {
        string[] domains = variables.FindList("MINIO_DOMAIN");
        if (domains.FirstOrDefault(domain => Uri.CheckHostName(domain) != UriHostNameType.Dns) is { } invalid)
        {
            throw new StartupException($"MINIO_DOMAIN: '{invalid}' is not a host name such as s3.example.com.");
        }

        // Otherwise the server's own name, s3.example.com under example.com, would address the bucket "s3".
        return publicUrl is not null && MinioRoutes.NamesBucket(publicUrl.Host, domains)
            ? [.. domains, publicUrl.Host]
            : domains;
    }

    private Uri? ReadPublicUrl() => variables.Find("MINIO_SERVER_URL") switch
    {
        null => null,
        var text when Uri.TryCreate(text, UriKind.Absolute, out Uri? url)
            && url is { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "" } => url,
        _ => throw new StartupException("MINIO_SERVER_URL must be like https://s3.example.com, without a path."),
    };

    private bool ReadMetricsAccess() => variables.Find("MINIO_PROMETHEUS_AUTH_TYPE")?.ToLowerInvariant() switch
    {
        null or "jwt" => false,
        "public" => true,
        _ => throw new StartupException("MINIO_PROMETHEUS_AUTH_TYPE must be jwt or public."),
    };

    /// <summary>Returns the environment with MinIO's root keys under Ambry's names.</summary>
    private async Task<IReadOnlyDictionary<string, string>> ReadRootKeysAsync(CancellationToken token)
    {
        string? user = await variables.FindSecretAsync(UserVariable, token)
            ?? await variables.FindSecretAsync("MINIO_ACCESS_KEY", token);
        string? password = await variables.FindSecretAsync(PasswordVariable, token)
            ?? await variables.FindSecretAsync("MINIO_SECRET_KEY", token);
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
            _warnings.Add(line);
        }
    }
}
