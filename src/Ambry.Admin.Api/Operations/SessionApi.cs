using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>Temporary credentials from STS.</summary>
public static class SessionApi
{
    public static readonly AdminOperation<RevokeSessionsRequest, TextLine> Revoke = new(
        "POST /sessions/revoke",
        "ambry:RevokeSessions",
        OperatorRight.Operate,
        "Ends the sessions of an account, person, role or access key; gateways only.")
    {
        Page = "../sessions.md#end-sessions-early",
    };

    public static readonly AdminOperation<NoRequest, TextLine> RevokeAll = new(
        "POST /sessions/revoke-all",
        "ambry:RevokeSessions",
        OperatorRight.Operate,
        "Ends all sessions; gateways only.");
}

public sealed record RevokeSessionsRequest(string Of = "");

[JsonSerializable(typeof(RevokeSessionsRequest))]
internal sealed partial class SessionJson : JsonSerializerContext;
