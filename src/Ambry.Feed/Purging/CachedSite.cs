using Ambry.Feed.Targets;
using Ambry.S3.Names;
using Ambry.S3.Websites;

namespace Ambry.Feed.Purging;

/// <summary>
/// The URLs under which a cache keeps the objects of a target's buckets. Invalid settings cause a FormatException.
/// Immutable.
/// </summary>
internal sealed class CachedSite
{
    public static readonly TargetSetting Buckets =
        new("buckets", "The buckets whose changes are purged, separated by commas, or `*`.") { IsRequired = true };

    /// <summary>Dot segments and escapes are part of the URL under which the cache keeps an object.</summary>
    public static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private const string Placeholder = "{bucket}";
    private const int HostsMax = 16;
    private const int PathLengthMax = 100;

    private readonly string[] _hosts;
    private readonly string _path;
    private readonly bool _isOfSeveral;

    public CachedSite(TargetSettings settings)
    {
        string[] buckets = Split(settings[Buckets.Name]);
        (_hosts, _path) = (Split(settings["hosts"] ?? Placeholder), settings["path"]?.TrimEnd('/') ?? "");
        (IsByKey, KeyPrefix) = (settings.Choice("by", "url", "key") == "key", settings["key_prefix"] ?? "");
        _isOfSeveral = buckets is not [not "*"];
        string? fault = !buckets.All(name => name == "*" || BucketName.IsWellFormed(name))
                ? "buckets must be names of buckets, or *"
            : _hosts.Length > HostsMax || !_hosts.All(IsHost)
                ? $"hosts must be at most {HostsMax} host names, each perhaps with a port"
            : SharesPaths && !_hosts.All(HasPlaceholder)
                ? $"with several buckets, each host needs {Placeholder}, or one bucket could purge another's pages"
            : _path.Length > PathLengthMax || !IsPlainPath(Fill(_path, "bucket"))
                ? $"path must begin with a slash, and have at most {PathLengthMax} characters that need no escape"
            : KeyPrefix is not ("" or [not '/', .., '/']) ? "key_prefix must be like FOLDER/"
            : null;
        if (fault is not null)
        {
            throw new FormatException(fault);
        }
    }

    public bool IsByKey { get; }

    public string KeyPrefix { get; }

    /// <summary>Whether keys of different buckets can have the same path.</summary>
    public bool SharesPaths => !IsByKey && _isOfSeveral && !HasPlaceholder(_path);

    public static string[] Split(string? list) => list?.Split(',', StringSplitOptions.TrimEntries) ?? [];

    /// <summary>A test gets a key that no site has.</summary>
    public (string Bucket, string Key) ObjectOf(EventMessage message)
    {
        int slash = message.Key.IndexOf('/', StringComparison.Ordinal);
        return (
            slash > 0 ? message.Key[..slash] : "ambry-test",
            message.IsTest ? $"{KeyPrefix}ambry-test-{message.Id}" : message.Key[(slash + 1)..]);
    }

    public IEnumerable<string> HostsOf(string bucket) => _hosts.Select(host => Fill(host, bucket));

    /// <summary>The key's own path and its folder's, each as SDKs and as browsers escape it.</summary>
    public IEnumerable<string> PathsOf(string bucket, string key, string? index)
    {
        bool isIndex = index is not null && (key == index || key.EndsWith($"/{index}", StringComparison.Ordinal));
        string[] keys = isIndex ? [key, key[..^index!.Length]] : [key];
        string[] names =
        [
            .. keys.Where(one => one.StartsWith(KeyPrefix, StringComparison.Ordinal))
                .Select(one => one[KeyPrefix.Length..]),
        ];
        return names.Select(WebsiteUrls.EscapeKey).Union(names.Select(WebsiteUrls.EscapeKeyAsBrowser))
            .Select(path => $"{Fill(_path, bucket)}/{path}");
    }

    /// <summary>The surrogate key, or else the URLs.</summary>
    /// <param name="scheme">Precedes each host.</param>
    public IEnumerable<string> NamesOf(string scheme, string bucket, string key, string? index) => IsByKey
        ? [WebsiteUrls.SurrogateKeyOf(bucket, key)]
        : from host in HostsOf(bucket) from path in PathsOf(bucket, key, index) select scheme + host + path;

    private static string Fill(string pattern, string bucket) =>
        pattern.Replace(Placeholder, bucket, StringComparison.Ordinal);

    private static bool HasPlaceholder(string pattern) => pattern.Contains(Placeholder, StringComparison.Ordinal);

    private static bool IsPlainPath(string path) => path is "" or ['/', ..] && WebsiteUrls.EscapeKey(path) == path;

    private static bool IsHost(string pattern)
    {
        using var probe = new HttpRequestMessage();
        string host = Fill(pattern, "bucket");
        return !host.AsSpan().ContainsAnyExceptInRange('!', '~')
            && probe.Headers.TryAddWithoutValidation("Host", host) && probe.Headers.Host == host;
    }
}
