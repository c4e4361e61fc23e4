using System.Text.RegularExpressions;
using Ambry.Protocol;

namespace Ambry.Configuration;

/// <summary>Explains the MINIO_ variables that have no effect. Never prints their values. Pure.</summary>
internal static partial class UnsupportedVariables
{
    /// <summary>By the beginning of the name; the first match applies.</summary>
    private static readonly (string Prefix, string Reason)[] Reasons =
    [
        ("MINIO_IDENTITY_OPENID_VENDOR", "no provider is asked for removed users; oidc.keyLife ends their keys"),
        ("MINIO_IDENTITY_OPENID_", "docs/oidc.md has the settings of OIDC providers"),
        ("MINIO_BROWSER_", "docs/console.md has the settings of the console"),
        ("MINIO_CONSOLE_", "docs/console.md has the settings of the console"),
        ("MINIO_PROMETHEUS_", "the console keeps its own history"),
        ("MINIO_IDENTITY_LDAP_", "docs/ldap.md has the settings of a directory"),
        ("MINIO_IDENTITY_", "only OIDC and LDAP are supported"),
        ("MINIO_KMS_", "encryption uses the key ring of docs/encryption.md"),
        ("MINIO_COMPRESSION_", "objects are stored uncompressed"),
        ("MINIO_STORAGE_CLASS_", "there is one storage class, whose parity needs several folders"),
        ("MINIO_AUDIT_", "the log goes to standard output"),
        ("MINIO_LOGGER_", "the log goes to standard output"),
    ];

    /// <summary>Call after all supported variables were looked up.</summary>
    /// <exception cref="StartupException">A variable asks for a protection that would be missing.</exception>
    public static IReadOnlyList<string> Explain(MinioVariables variables, MinioTargets targets)
    {
        if (variables.Find("MINIO_API_ROOT_ACCESS") is { } root && IsOff(root))
        {
            throw new StartupException(
                "MINIO_API_ROOT_ACCESS=off is not supported, so the root keys would work. Remove it and give the root "
                + "user a long random password.");
        }

        return
        [
            .. variables.Unread
                .Where(pair => !(IsOff(pair.Value) && AbsentFeature().IsMatch(pair.Key)))
                .Where(pair => !ServiceLink().IsMatch(pair.Key))
                .Where(pair => !pair.Value.StartsWith("tcp://", StringComparison.Ordinal))
                .Select(pair => $"{pair.Key} has no effect: {ReasonFor(pair.Key, variables.Known, targets)}."),
        ];
    }

    /// <summary>Files of variables leave quotes and comments in a value, and "off" must not turn into "on".</summary>
    public static bool IsOff(string value) => value.Split('#')[0].Trim().Trim('"', '\'').ToLowerInvariant()
        is "off" or "false" or "no" or "0" or "disabled";

    private static string ReasonFor(string name, IReadOnlySet<string> known, MinioTargets targets) =>
        (name.StartsWith(MinioTargets.Prefix, StringComparison.Ordinal) ? targets.ReasonFor(name) : null)
        ?? Array.Find(Reasons, row => name.StartsWith(row.Prefix, StringComparison.Ordinal)).Reason
        ?? (Spelling.FindNearest(WithoutPrefix(name), known.Select(WithoutPrefix)) is { } nearest
            ? $"it is not supported; the nearest name is MINIO_{nearest}"
            : "it is not supported");

    /// <summary>The common prefix would make all names look alike.</summary>
    private static string WithoutPrefix(string name) => name["MINIO_".Length..];

    /// <summary>Switches of features that do not exist here: "off" is already true.</summary>
    [GeneratedRegex("^MINIO_(UPDATE|(NOTIFY|AUDIT|LOGGER|COMPRESSION|CALLHOME)_(.*_)?ENABLE(_.*)?)$")]
    private static partial Regex AbsentFeature();

    /// <summary>Kubernetes sets these in every pod of a namespace that has a service named minio.</summary>
    [GeneratedRegex("_(SERVICE_(HOST|PORT(_.*)?)|PORT_[0-9]+_TCP(_.*)?)$")]
    private static partial Regex ServiceLink();
}
