using System.Net;
using Ambry.Gateway;
using Ambry.S3.Auth;

namespace Ambry.Configuration;

/// <summary>The keys of the S3 listener and its gateway. Immutable.</summary>
internal static class S3Settings
{
    public static readonly SettingsKey<ListenAddress> Listen = SettingsKeys.Address(
        "s3.listen", "The address of the S3 listener. For `gateway`.");

    public static readonly SettingsKey<string> Region = SettingsKeys.Text(
        "s3.region", "us-east-1", "a name", "Region that signatures must name.");

    public static readonly SettingsKey<IReadOnlyList<string>> Domains = SettingsKeys.TextList(
        "s3.domains", "host names", "Names whose sub-domains are buckets (virtual-host style).") with
    {
        Flag = "--domain",
    };

    public static readonly SettingsKey<IReadOnlyList<IPNetwork>> TrustedProxies = SettingsKeys.Networks(
        "s3.trustedProxies",
        "Proxies whose `X-Forwarded-For` and `X-Forwarded-Proto` set `aws:SourceIp` and `aws:SecureTransport`.") with
    {
        Flag = "--trusted-proxy",
    };

    public static readonly SettingsKey<IReadOnlyList<string>> CorsOrigins = SettingsKeys.TextList(
        "s3.corsOrigins", "origins or `*`", "Origins whose pages may use buckets without CORS rules of their own.") with
    {
        Flag = "--cors-origin",
    };

    public static readonly SettingsKey<TimeSpan> AbandonedUploadsAfter = SettingsKeys.Duration(
        "s3.abandonedUploadsAfter",
        "0s",
        "0s",
        "36500d",
        "A multipart upload without a new part for this long is aborted; `0s` for never, as AWS does without a "
        + "lifecycle rule.");

    public static readonly SettingsKey<TimeSpan> OldUrlLifeMax = SettingsKeys.Duration(
        "s3.oldUrlLifeMax",
        null,
        "0s",
        "36500d",
        "The longest life of a URL with signature version 2, which is boto3's default; `0s` disables version 2. "
        + "Without it there is no bound, and a life above a year is logged. "
        + "URLs of version 4 live for 7 days at most.");

    public static readonly SettingsKey<bool> RequestLog = SettingsKeys.Switch(
        "s3.requestLog",
        false,
        "Logs every request, without its bucket and key. The `logLevel` `debug` logs requests with both.");

    public static readonly SettingsKey<int> LifecycleRate = SettingsKeys.Number(
        "s3.lifecycleRate", 400, 0, null, "The most items that lifecycle rules remove per second; 0 for no limit.");

    public static readonly SettingsKey<TimeSpan> LifecycleDay = SettingsKeys.Duration(
        "s3.lifecycleDay", "1d", "1s", "1d", "For test systems only: the length of a day in lifecycle rules.");

    public static readonly SettingsKey<bool> CustomerKeysWithoutTls = SettingsKeys.Switch(
        "s3.customerKeysWithoutTls", false, "Accept SSE-C keys over plain HTTP, where the network can read them.");

    public static readonly SettingsKey<bool> AutoEncryption = SettingsKeys.Switch(
        "s3.autoEncryption", false, "Encrypts every new object: with SSE-S3, unless its request or bucket chooses.");

    public static readonly SettingsKey<string> Certificate = SettingsKeys.Text(
        "s3Tls.certificate",
        null,
        "a PEM file",
        "Certificate of the S3 listener, followed by its chain. With it clients connect with TLS, over HTTP/1.1 or "
        + "HTTP/2. A replaced file is reloaded within seconds.");

    public static readonly SettingsKey<string> PrivateKey = SettingsKeys.Text(
        "s3Tls.key", null, "a PEM file", "Private key of that certificate.");

    /// <summary>Null when this process serves no S3 clients.</summary>
    public static S3Options? Read(SettingsReader settings)
    {
        if (!settings.Has("s3"))
        {
            return null;
        }

        if (settings.Get(TrustedProxies)?.Any(network => network.PrefixLength == 0) == true)
        {
            settings.Warnings.Add(
                $"{settings.NameOf(TrustedProxies)} covers all addresses, so any client can claim an address and TLS.");
        }

        TlsFiles? tls = settings.GetTls(Certificate, PrivateKey);
        ListenAddress listen = settings.RequireListener(Listen, tls, "where S3 clients connect");
        return new S3Options(listen, tls, ReadGateway(settings))
        {
            AbandonedUploadsAfter = settings.Get(AbandonedUploadsAfter),
            LifecycleRate = settings.Get(LifecycleRate),
            Buckets = settings.Get(ModeSettings.Buckets)!,
        };
    }

    private static GatewayOptions ReadGateway(SettingsReader settings) => new()
    {
        Region = settings.Get(Region)!,
        Domains = settings.Get(ModeSettings.Minio)?.AddPublicHost(settings.Get(Domains)!) ?? settings.Get(Domains)!,
        DefaultOwnership = settings.Get(OwnershipSetting.Key)!,
        TrustedProxies = settings.Get(TrustedProxies)!,
        Cors = new CorsOptions
        {
            AllowedOrigins = settings.Get(CorsOrigins)!,
            ExposedHeaders = settings.Mode == ServerMode.Minio
                ? [.. new CorsOptions().ExposedHeaders, "*"]
                : new CorsOptions().ExposedHeaders,
        },
        LogsRequests = settings.Get(RequestLog),
        MetricNamesMax = settings.Get(AccessLogSettings.MetricNamesKey),
        BucketLogInterval = settings.Get(AccessLogSettings.DeliveryIntervalKey),
        BucketLogBytesMax = MemoryBudget.OfProcess.Scale(new GatewayOptions().BucketLogBytesMax),
        AccessCacheBytes = MemoryBudget.OfProcess.Scale(new GatewayOptions().AccessCacheBytes),
        RequestBytesMax = MemoryBudget.OfProcess.RequestBytes,
        UploadsMax = MemoryBudget.OfProcess.Scale(new GatewayOptions().UploadsMax) * MemoryBudget.OfProcess.Growth,
        CallsOfCallerMax = MemoryBudget.OfProcess.Scale(new GatewayOptions().CallsOfCallerMax),
        LifecycleDay = settings.Get(LifecycleDay),
        AllowsCustomerKeysWithoutTls = settings.Get(CustomerKeysWithoutTls),
        EncryptsAll = settings.Get(AutoEncryption),
        AllowsRegionDiscovery = settings.Mode == ServerMode.Minio,
        IsLenient = settings.Mode == ServerMode.Minio,
        ExplainsDefaultKey = settings.Mode == ServerMode.Minio
            && string.IsNullOrEmpty(settings.Get(ModeSettings.Variables)!(RootCredentials.AccessKeyVariable)),
        Signatures = new SignatureOptions
        {
            OldUrlLifeMax = settings.Get(OldUrlLifeMax),
            IsLenient = settings.Mode == ServerMode.Minio,
            AcceptsAnyRegion = settings.Mode == ServerMode.Minio && !settings.IsGiven(Region.Name),
        },
    };
}
