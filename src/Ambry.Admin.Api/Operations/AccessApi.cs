using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>Permissions, and IAM entities as code.</summary>
public static class AccessApi
{
    /// <summary>The limit of the file's readers: enough for an account's 5,000 users with a key each.</summary>
    public const int FileBytesMax = 2 * 1024 * 1024;

    public static readonly AdminOperation<ExplainAccessRequest, AccessExplanation> Explain = new(
        "GET /access/explain",
        "ambry:ExplainAccess",
        OperatorRight.Read,
        "Decides an imagined request and returns the statements that took part; gateways only.")
    {
        Page = "../access.md#find-out-why",
        Malformed = AdminError.Invalid("give user, action and resource once each, and every context as KEY=VALUE"),
    };

    public static readonly AdminOperation<ListAllowedRequest, AllowedPrincipals> ListAllowed = new(
        "GET /access/who",
        "ambry:ExplainAccess",
        OperatorRight.Read,
        "Lists a page of the accounts, users and roles that may do an action; gateways only.")
    {
        Page = "../access.md#find-out-who",
        Malformed = AdminError.Invalid(
            "give action and resource once each, every context as KEY=VALUE, and only a marker from an earlier page"),
    };

    /// <summary>A plan reveals whether a guessed secret is right, so it needs the same right as a change.</summary>
    public static readonly AdminOperation<AccessFileRequest, AccessChanges> Plan = OnFile(
        "POST /access/plan", "ambry:PlanAccessFile", "Lists the changes of an access file; gateways only.");

    public static readonly AdminOperation<AccessFileRequest, AccessChanges> Apply = OnFile(
        "POST /access/apply", "ambry:ApplyAccessFile", "Makes the changes of an access file; gateways only.");

    private static AdminOperation<AccessFileRequest, AccessChanges> OnFile(
        string route, string action, string summary) => new(route, action, OperatorRight.Operate, summary)
        {
            Page = "../iam.md#the-access-file",

            // JSON escapes can multiply the size of the file, and thousands of new users take tens of seconds.
            BodyBytesMax = 8 * FileBytesMax,
            Timeout = TimeSpan.FromMinutes(5),
            Malformed = AdminError.Invalid(
                $"the body has to be a JSON object with text, of at most {FileBytesMax} bytes, and secrets"),
        };
}

/// <param name="Principal">An account, any name of a person, the ARN of a role, an access key, or "anonymous".</param>
/// <param name="Context">Condition keys, each as KEY=VALUE.</param>
public sealed record ExplainAccessRequest(
    [property: JsonPropertyName("user")] string Principal,
    string Action,
    string Resource,
    IReadOnlyList<string>? Context);

/// <param name="Context">Condition keys, each as KEY=VALUE.</param>
/// <param name="Marker">The NextMarker of the previous page.</param>
public sealed record ListAllowedRequest(string Action, string Resource, IReadOnlyList<string>? Context, string? Marker);

/// <param name="Secrets">By "secretKeyFile:PATH" and "secretKeyEnv:NAME".</param>
public sealed record AccessFileRequest(string Text, IReadOnlyDictionary<string, string> Secrets)
{
    public override string ToString() => nameof(AccessFileRequest);
}

public sealed record AccessChanges(IReadOnlyList<AccessChange> Changes);

/// <param name="Details">Lines that begin with + or -; never a secret.</param>
public sealed record AccessChange(string Account, string Verb, string Kind, string Name, IReadOnlyList<string> Details);

[JsonSerializable(typeof(ExplainAccessRequest))]
[JsonSerializable(typeof(AccessExplanation))]
[JsonSerializable(typeof(ListAllowedRequest))]
[JsonSerializable(typeof(AllowedPrincipals))]
[JsonSerializable(typeof(AccessFileRequest))]
[JsonSerializable(typeof(AccessChanges))]
internal sealed partial class AccessJson : JsonSerializerContext;
