using Ambry.Gateway;
using Ambry.S3.Operations;
using Shouldly;
using Xunit;
using static Ambry.S3.Operations.S3OperationKind;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Authorization;

/// <summary>Every operation of the table, with the request of its row in <see cref="ErrorTable"/>, by caller.</summary>
public sealed partial class AccessTableTests : AccessTest
{
    private const string Everything = "bucket bucket/*";

    private string _upload = "none";
    private string _partTag = "";

    public enum Caller
    {
        Owner,
        OtherUser,
        AllowedByPolicy,
        DeniedByPolicy,
        Anonymous,
        NarrowSession,
        ExpiredSession,
        PublicAccessBlocked,
    }

    public static TheoryData<Caller> Callers => [.. Enum.GetValues<Caller>()];

    [Theory]
    [MemberData(nameof(Callers))]
    public async Task Every_operation_has_its_status_and_code(Caller caller)
    {
        var wrong = new List<string>();
        await ResetAsync(caller);
        foreach (var operation in ErrorTable.Routed)
        {
            var row = ErrorTable.Rows.SingleOrDefault(row => row.Kind == operation.Kind);
            (row is not null || operation.State != S3OperationState.Implemented)
                .ShouldBeTrue($"{operation.Name} needs a row in ErrorTable");
            row ??= new ErrorRow(operation.Kind);

            var answer = await SendAsync(await ArrangeAsync(caller, operation), operation, row);

            var expected = Expect(caller, operation, row);
            if (Show(answer) != (operation.Method == "HEAD" ? expected[..3] : expected))
            {
                wrong.Add($"{operation.Name}: expected {expected}, got {Show(answer)}");
            }

            if (answer.Status < 300 && operation.Method != "GET")
            {
                await ResetAsync(caller);
            }
        }

        wrong.ShouldBeEmpty();
    }

    private static string Expect(Caller caller, S3Operation operation, ErrorRow row) => (caller, operation.Kind) switch
    {
        (_, CorsPreflight) => "403 AccessForbidden",
        (Caller.ExpiredSession, _) => "400 ExpiredToken",
        (Caller.OtherUser, CreateBucket) => "409 BucketAlreadyExists",
        (Caller.Owner or Caller.AllowedByPolicy, _)
            or (Caller.NarrowSession, GetObject or HeadObject or SelectObjectContent)
            or (Caller.OtherUser, ListBuckets or ListDirectoryBuckets or WriteGetObjectResponse)
            or (Caller.OtherUser, ListenNotification) =>
            row.Allowed ?? operation switch
            {
                { State: S3OperationState.NotImplemented } => "501 NotImplemented",
                { AbsenceError: { } error } => $"{error.Status} {error.Code}",
                { Method: "DELETE" } => "204",
                _ => "200",
            },
        (_, DeleteObjects) => "200 AccessDenied",
        _ => Denied,
    };

    private async Task ResetAsync(Caller caller)
    {
        World.Store.Metadata.Forget("bucket");
        await PrepareAsync();
        await ExpectAsync("200", Owner, "PUT /bucket/none", "the source of copies and renames");
        _upload = (await SendAsync(Owner, "POST /bucket/x?uploads")).Value("UploadId")!;
        _partTag = (await SendAsync(Owner, $"PUT /bucket/x?partNumber=1&uploadId={_upload}", "part"))["ETag"]!;
        await SetPolicyAsync(Allow("*", caller == Caller.PublicAccessBlocked ? Everything : "bucket/public/*", "*"));
        if (caller == Caller.PublicAccessBlocked)
        {
            await ExpectAsync("200", Anonymous, "GET /bucket/x");
            await ExpectAsync("200", Owner, "PUT /bucket?publicAccessBlock", Block("RestrictPublicBuckets"));
        }
    }

    private async Task<string> ArrangeAsync(Caller caller, S3Operation operation)
    {
        switch (caller)
        {
            case Caller.Owner:
                return Owner;
            case Caller.OtherUser:
                Attach(Eve, Allow("*", "*"));
                return Eve;
            case Caller.NarrowSession or Caller.ExpiredSession:
                var session = Session(World.Callers[Owner], Allow("*", "*"));
                World.Callers["session"] = caller == Caller.NarrowSession
                    ? session with { SessionPolicies = Attached(Allow("GetObject", "bucket/*")) }
                    : session with { ExpiresAt = GatewayWorld.Start };
                return "session";
            case Caller.AllowedByPolicy or Caller.DeniedByPolicy when operation.Asks.Count > 0:
                await ArrangePolicyAsync(caller == Caller.AllowedByPolicy, operation);
                return Ann;
            default:
                return Anonymous;
        }
    }

    /// <summary>Allows only the operation's actions, or all but its first; in the bucket policy if possible.</summary>
    private async Task ArrangePolicyAsync(bool allows, S3Operation operation)
    {
        string[] actions =
        [
            .. operation.Asks.Where(ask => ask.When is null).Select(ask => ask.Action),
            .. operation.Selector == "undo" ? ["s3:ListBucket"] : Array.Empty<string>(),
            .. operation.Kind == RenameObject ? ["s3:GetObject", "s3:DeleteObject"] : Array.Empty<string>(),
            .. operation.Kind == PutBucketReplication ? ["s3:GetObject", "s3:GetObjectVersion"] : Array.Empty<string>(),
        ];
        var isOfBucket = operation.Level != S3Level.Service
            && operation.Kind is not (CreateBucket or CreateSession or PutBucketPolicy);
        var (resources, who) = isOfBucket ? (Everything, AnnArn) : ("*", null);
        var statement = (allows ? Allow("#", resources, who) : Deny("#", resources, who))
            .Replace("s3:#", string.Join("','", allows ? actions : actions[..1]));
        string[] others = allows ? [] : [Allow("*", "*")];
        Attach(Ann, isOfBucket ? others : [.. others, statement]);
        await SetPolicyAsync(isOfBucket ? statement : Deny("*", "bucket/secret", "*"));
    }

    private Task<Answer> SendAsync(string caller, S3Operation operation, ErrorRow row)
    {
        var path = operation.ControlPathOf("bucket")
            ?? operation.Level switch { S3Level.Service => "/", S3Level.Bucket => "/bucket", _ => "/bucket/x" };
        string?[] query =
        [
            operation.Selector == "uploadId" ? $"uploadId={_upload}" : operation.Selector,
            .. operation.Refinements.Select(name => name.Contains('=') ? name : $"{name}=1"),
            .. row.Query.Select(parameter => $"{parameter.Name}={parameter.Value}"),
        ];
        var headers = operation.Header is { } name
            ? $"|{name}: {(operation.ControlPath is null ? "/bucket/none" : OwnerNumber)}"
            : string.Concat(row.Headers.Select(header => $"|{header.Name}: {header.Value}"));
        var body = $"{row.Body}".Replace(GatewayOptions.DefaultOwnerId, Owner).Replace("<ETag>e", $"<ETag>{_partTag}");
        return operation.Kind == PostObject
            ? PostAsync(caller, "x")
            : SendAsync(caller, $"{operation.Method} {path}?{string.Join('&', query)}{headers}", body);
    }
}
