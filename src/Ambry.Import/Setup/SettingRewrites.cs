using System.Text.Json;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Ambry.Access.Policies;
using Ambry.Gateway.Documents;
using Ambry.Gateway.Encryption;
using Ambry.Import.Sources;
using Ambry.S3.Client;

namespace Ambry.Import.Setup;

/// <summary>Rewrites a source's bucket settings so that they mean here what they meant there. Pure.</summary>
internal static class SettingRewrites
{
    private static readonly string[] Actions =
        ["Expiration", "NoncurrentVersionExpiration", "AbortIncompleteMultipartUpload"];

    /// <summary>Returns null if nothing is left to set.</summary>
    /// <param name="notes">Gets a clause for each difference.</param>
    public static XElement? Adapt(BucketDocumentKind kind, XElement document, List<string> notes) => kind switch
    {
        BucketDocumentKind.Versioning => AdaptVersioning(document, notes),
        BucketDocumentKind.ObjectLock => document.Text("ObjectLockEnabled") == "Enabled" ? document : null,
        BucketDocumentKind.Encryption => AdaptEncryption(document, notes),
        BucketDocumentKind.Lifecycle => AdaptLifecycle(document, notes),
        BucketDocumentKind.Tagging => Named(document, "Tag").Count > 0 ? document : null,
        _ => document,
    };

    /// <summary>The master key that stands for a source's key. One with a name that is invalid here has none.</summary>
    public static string KeyNameOf(string? keyId) =>
        KeyNames.Parse(string.IsNullOrEmpty(keyId) ? null : keyId) ?? IKeyService.DefaultKey;

    /// <summary>Adds the policy of a MinIO's bucket in AWS's spelling, unless it has no statements.</summary>
    public static void AddMinioPolicy(SourceSettings settings, string policy)
    {
        if (MinioBucketPolicy.Respell(policy, settings.Bucket.Name) is { } respelt)
        {
            settings.Documents.Add((BucketDocumentKind.Policy, AdaptMinioPolicy(respelt, settings.Notes)));
        }
    }

    /// <summary>At MinIO a bucket policy decides only unsigned requests. Here its Deny would bind every user.</summary>
    public static string AdaptMinioPolicy(string policy, List<string> notes)
    {
        if (Policy.NamesAddress(policy))
        {
            notes.Add("its policy tests aws:SourceIp; if clients come through a proxy, list it in s3.trustedProxies");
        }

        JsonObject[] statements;
        JsonNode root;
        try
        {
            root = JsonNode.Parse(policy)!;
            statements = [.. (root["Statement"] as JsonArray ?? []).OfType<JsonObject>()];
        }
        catch (JsonException)
        {
            // Setting the policy reports it.
            return policy;
        }

        if (!Array.Exists(statements, statement => statement["Effect"]?.ToString() == "Deny"))
        {
            notes.Add("what its policy allows unsigned callers, it allows signed callers too");
            return policy;
        }

        // An Allow without the condition would give signed callers what the Deny takes from unsigned ones.
        foreach (JsonObject statement in statements)
        {
            JsonNode conditions = statement["Condition"] ??= new JsonObject();
            (conditions["StringEquals"] ??= new JsonObject())["aws:PrincipalType"] = "Anonymous";
        }

        notes.Add("its policy has a Deny, and gets conditions so that it decides only unsigned requests as at MinIO");
        return root.ToJsonString();
    }

    /// <summary>A policy without its Allow statements.</summary>
    /// <param name="policy">Valid, or null for none.</param>
    /// <param name="deniesAll">Adds a Deny of all S3 actions, in the form of an identity's policy.</param>
    public static string KeepDenies(string? policy, bool deniesAll = false)
    {
        const string DenyAll = """{"Effect":"Deny","Action":["s3:*"],"Resource":["arn:aws:s3:::*"]}""";
        var options = new JsonNodeOptions { PropertyNameCaseInsensitive = true };
        JsonNode root = JsonNode.Parse(policy ?? """{"Version":"2012-10-17"}""", options)!;
        JsonNode?[] all = root["Statement"] is JsonArray list ? [.. list] : [root["Statement"]];
        JsonArray kept = [.. all.Where(one => one?["Effect"]?.ToString() == "Deny").Select(one => one!.DeepClone())];
        if (deniesAll)
        {
            kept.Add(JsonNode.Parse(DenyAll));
        }

        root["Statement"] = kept;
        return root.ToJsonString();
    }

    /// <summary>MinIO takes a number of versions alone. S3 needs days too, and one is the least.</summary>
    public static void AddNoncurrentDay(XElement rule, List<string> notes)
    {
        if (Named(rule, "NewerNoncurrentVersions") is [var kept] && kept.Parent!.Text("NoncurrentDays") is null)
        {
            kept.Parent!.SetElementValue(kept.Name.Namespace + "NoncurrentDays", 1);
            notes.Add($"its lifecycle rule '{rule.Text("ID")}' removes surplus versions only after one day");
        }
    }

    /// <summary>At MinIO, a number of versions without days yields to the greater number of an earlier rule.</summary>
    public static bool YieldsTo(XElement rule, XElement earlier)
    {
        var (own, other) = (TextOf(rule, "Prefix"), TextOf(earlier, "Prefix"));
        return earlier.Text("Status") == "Enabled" && TextOf(rule, "NoncurrentDays") is ""
            && KeptBy(earlier) > KeptBy(rule)
            && (own.StartsWith(other, StringComparison.Ordinal) || other.StartsWith(own, StringComparison.Ordinal));

        static string TextOf(XElement one, string name) => string.Concat(Named(one, name).Select(found => found.Value));

        static long? KeptBy(XElement one) =>
            long.TryParse(TextOf(one, "NewerNoncurrentVersions"), out long count) ? count : null;
    }

    private static List<XElement> Named(XElement document, params string[] names) =>
        [.. document.Descendants().Where(element => names.Contains(element.Name.LocalName))];

    private static XElement? AdaptVersioning(XElement document, List<string> notes)
    {
        if (Named(document, "ExcludedPrefixes").Count > 0 || document.Text("ExcludeFolders") == "true")
        {
            notes.Add("versioning applies to all its keys, also to those that the source excludes");
        }

        if (document.Text("MfaDelete") == "Enabled")
        {
            notes.Add("deleting its versions needs no MFA");
        }

        return document.Text("Status") is ("Enabled" or "Suspended") and var status
            ? new XElement("VersioningConfiguration", new XElement("Status", status))
            : null;
    }

    private static XElement AdaptEncryption(XElement document, List<string> notes)
    {
        foreach (XElement algorithm in Named(document, "SSEAlgorithm").Where(one => one.Value == "aws:kms:dsse"))
        {
            algorithm.Value = "aws:kms";
            notes.Add("its objects get one layer of encryption instead of two");
        }

        foreach (XElement key in Named(document, "KMSMasterKeyID"))
        {
            if (key.Value.Length == 0)
            {
                key.Remove();
                continue;
            }

            notes.Add($"the KMS key {key.Value} becomes this store's own key {KeyNameOf(key.Value)}");
            key.Value = KeyNameOf(key.Value);
        }

        return document;
    }

    private static XElement? AdaptLifecycle(XElement document, List<string> notes)
    {
        document.Children("ExpiryUpdatedAt").Remove();
        foreach (XElement rule in Named(document, "Rule"))
        {
            var unknown = Named(
                rule, "Transition", "NoncurrentVersionTransition", "DelMarkerExpiration", "ExpiredObjectAllVersions");
            notes.AddRange(unknown.Select(element => element.Name.LocalName).Distinct()
                .Select(name => $"its lifecycle rule '{rule.Text("ID")}' loses the element {name}"));
            unknown.Remove();
            Named(rule, Actions).Where(action => !action.HasElements).Remove();
            Named(rule, "NewerNoncurrentVersions").SelectMany(kept => kept.Parent!.Children("NoncurrentDays"))
                .Where(days => days.Value == "0").Remove();

            if (Named(rule, Actions).Count == 0)
            {
                rule.Remove();
            }
            else if (!rule.Children("Filter").Any())
            {
                // MinIO mixes rules with a prefix, with a filter and with neither, which S3 refuses.
                XElement[] prefix = [.. rule.Children("Prefix")];
                prefix.Remove();
                rule.Add(new XElement(rule.Name.Namespace + "Filter", prefix));
            }
        }

        return document.HasElements ? document : null;
    }
}
