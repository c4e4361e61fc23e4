using Ambry.S3.Operations;
using Shouldly;
using Xunit;
using static Ambry.S3.Operations.S3OperationKind;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Authorization;

/// <summary>The row "Deny on an attribute of the stored version", for an account, an IAM user and a session.</summary>
public sealed partial class AccessTableTests
{
    private const string Class = "x-amz-storage-class";

    /// <summary>
    /// The stored objects and the upload have the denied class, and no request names it. Exactly the operations that
    /// would write under that class are denied.
    /// </summary>
    [Theory]
    [InlineData(Owner)]
    [InlineData(Ann)]
    [InlineData("session")]
    public async Task A_deny_on_an_attribute_of_the_stored_version_holds_for_every_operation(string caller)
    {
        var wrong = new List<string>();
        await ResetWithClassAsync(caller);
        await ExpectAsync(Denied, caller, "PUT /bucket/none|x-amz-write-offset-bytes: 1", "b");
        foreach (var operation in ErrorTable.Routed.Where(operation => operation.Level == S3Level.Object))
        {
            var row = ErrorTable.Rows.SingleOrDefault(row => row.Kind == operation.Kind) ?? new(operation.Kind);
            var answer = await SendAsync(caller, operation, row);
            var expected = operation.Kind is RenameObject or UploadPart or UploadPartCopy or CompleteMultipartUpload
                ? Denied
                : Expect(Caller.Owner, operation, row);
            if (Show(answer) != (operation.Method == "HEAD" ? expected[..3] : expected))
            {
                wrong.Add($"{operation.Name}: expected {expected}, got {Show(answer)}");
            }

            if (answer.Status < 300 && operation.Method != "GET")
            {
                await ResetWithClassAsync(caller);
            }
        }

        wrong.ShouldBeEmpty();
    }

    /// <summary>The Deny is in the bucket policy, the identity policy or the session policy.</summary>
    private async Task ResetWithClassAsync(string caller)
    {
        const string When = $"'StringEquals':{{'s3:{Class}':'ONEZONE_IA'}}";
        World.Store.Metadata.Forget("bucket");
        await PrepareAsync();
        await ExpectAsync("200", Owner, $"PUT /bucket/none|{Class}: ONEZONE_IA", "a");
        _upload = (await SendAsync(Owner, $"POST /bucket/x?uploads|{Class}: ONEZONE_IA")).Value("UploadId")!;
        _partTag = (await SendAsync(Owner, $"PUT /bucket/x?partNumber=1&uploadId={_upload}", "part"))["ETag"]!;
        string[] statements = [Allow("*", "*"), Deny("PutObject", "bucket/*", when: When)];
        Attach(Ann, statements);
        World.Callers["session"] =
            Session(World.Callers[Owner], Allow("*", "*")) with { SessionPolicies = Attached(statements) };
        if (caller == Owner)
        {
            await SetPolicyAsync(Deny("PutObject", "bucket/*", "*", When));
        }
    }
}
