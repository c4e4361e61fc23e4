using System.Text.RegularExpressions;
using Ambry.Access;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;
using Microsoft.Extensions.Logging;

namespace Ambry.Identity.Sts;

/// <summary>AssumeRole, within an account or across accounts. Thread safe.</summary>
internal sealed partial class RoleSessions(IamStore store, SessionKeys keys, ILogger logger)
{
    [GeneratedRegex(@"[\w+=,.@:/-]+", RegexOptions.ECMAScript)]
    private static partial Regex ExternalIdPattern { get; }

    /// <summary>Serves a request whose ARN is absent or names no account of this store; null refuses it.</summary>
    public CallerSessions? WithoutRole { get; init; }

    public void Register(QueryActions actions) => actions.Add(
        QueryService.Sts,
        "AssumeRole",
        call => WithoutRole is { } own && !RoleRequest.NamesAccount(call, store.Directory)
            ? own.AssumeNoRoleAsync(call)
            : AssumeAsync(call));

    private async ValueTask<QueryResult?> AssumeAsync(QueryCall call)
    {
        var wanted = new RoleRequest(call);
        var request = new SessionRequest(call.Parameters, call.Parameters);
        string? externalId = call.Parameters.Optional("ExternalId", 2, 1224, ExternalIdPattern);
        SessionRequest.RefuseMfa(call.Parameters);
        if (call.Caller.Kind == PrincipalKind.FederatedUser)
        {
            throw QueryCall.Denied(call.Caller, call.Action, wanted.Arn, "because it is a federated user");
        }

        // Tools assume a role right after they create it, possibly through another gateway.
        IamAccount? account = wanted.FindAccount(store.Directory) is { } known
            ? await store.ReadAsync(known.Owner.Id, call.Aborted)
            : null;
        SessionIssuer issuer = await SessionIssuer.BeginAsync(call, keys, logger);
        string? source = ReadSourceIdentity(call.Parameters, issuer.Earlier);
        ConditionValues context = request.Keys
            .With("sts:ExternalId", externalId is null ? [] : [externalId])
            .With("sts:SourceIdentity", source is null ? [] : [source]);
        string?[] actions =
        [
            call.Action,
            request.HasTags || issuer.Earlier?.TransitiveTagKeys is not null ? "sts:TagSession" : null,
            source is null ? null : "sts:SetSourceIdentity",
        ];
        IamRole role = wanted.Authorize(call.Caller, account, context, actions.OfType<string>());
        Session session = wanted.Start(request, account!, role, issuer.Earlier) with { SourceIdentity = source };
        return issuer.Issue(session, account!, call.Credential!.LogName);
    }

    /// <summary>A source identity stays the same along a chain.</summary>
    private static string? ReadSourceIdentity(QueryParameters parameters, Session? earlier)
    {
        string? given = parameters.Optional("SourceIdentity", 2, 64, QueryPatterns.Name);
        return earlier?.SourceIdentity is not { } inherited ? given
            : given is null || given == inherited ? inherited
            : throw new QueryException(
                QueryErrors.ValidationError, "The source identity is already set for this assume role session");
    }
}
