using System.Security.Cryptography;
using System.Text;
using Ambry.Gateway.Undo;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Operations;
using Ambry.Tests.S3.Auth;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>
/// Every operation of the table is asked with every fault, and answers the status and the code of
/// <see cref="ErrorTable"/>.
/// </summary>
public sealed class ErrorTableTests : GatewayTest
{
    [Fact]
    public void Every_operation_that_is_built_has_its_row()
    {
        var missing = S3OperationTable.All
            .Where(operation => operation.State == S3OperationState.Implemented)
            .Select(operation => operation.Kind)
            .Except(ErrorTable.Rows.Select(row => row.Kind));
        missing.ShouldBeEmpty("say in ErrorTable how these are asked, and what they answer to what is wrong");
    }

    [Theory]
    [InlineData(nameof(RequestFault.NoCredentials))]
    [InlineData(nameof(RequestFault.WrongSignature))]
    [InlineData(nameof(RequestFault.UnknownAccessKey))]
    [InlineData(nameof(RequestFault.MissingBucket))]
    [InlineData(nameof(RequestFault.ForeignBucket))]
    [InlineData(nameof(RequestFault.MissingKey))]
    [InlineData(nameof(RequestFault.MalformedInput))]
    public async Task Every_operation_answers_a_fault_as_aws_does(string name)
    {
        var fault = Enum.Parse<RequestFault>(name);
        var wrong = new List<string>();
        foreach (var operation in ErrorTable.Routed)
        {
            var row = ErrorTable.Rows.SingleOrDefault(row => row.Kind == operation.Kind) ?? new(operation.Kind);
            if (Expect(operation, row, fault) is { } expected)
            {
                var answer = await AskAsync(operation, row, fault);
                var (got, due) = (Show(answer), operation.Method == "HEAD" ? expected[..3] : expected);
                if (got != due)
                {
                    wrong.Add($"{operation.Name}: {due} is due, {answer}");
                }
            }
        }

        wrong.ShouldBeEmpty();
    }

    /// <summary>
    /// The name of a bucket is given to another owner while a request is under way, after so many looks at it: the
    /// second is the one that lets the request in, later ones are an operation's own.
    /// </summary>
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public async Task No_operation_reaches_a_bucket_that_has_taken_the_name(int looks)
    {
        // These say no more than whose the bucket was, or follow it by its id.
        S3OperationKind[] unmoved =
            [
                S3OperationKind.GetBucketAcl, S3OperationKind.PutBucketAcl, S3OperationKind.ListenBucketNotification,
                .. UndoHandler.Kinds,
            ];
        S3OperationKind[] exempt = [S3OperationKind.CreateBucket, S3OperationKind.CorsPreflight];
        var wrong = new List<string>();
        foreach (var row in ErrorTable.Rows.Where(row => !exempt.Contains(row.Kind)))
        {
            var operation = S3OperationTable.All.Single(operation => operation.Kind == row.Kind);
            var (seen, made) = (0, "");
            World.Store.AfterFindBucket = () =>
            {
                if (++seen == looks)
                {
                    made = RemakeBucket(operation.Name.ToLowerInvariant());
                }
            };
            var answer = await AskAsync(operation, row, fault: null);
            World.Store.AfterFindBucket = null;
            var isTold = looks > 2 || unmoved.Contains(row.Kind) || answer.Status == 503;
            if (made.Length > 0 && (!isTold || ShowBucket() != made))
            {
                wrong.Add($"{operation.Name}: {answer}, {made} is {ShowBucket()}");
            }
        }

        wrong.ShouldBeEmpty();
    }

    private protected override async Task PrepareAsync()
    {
        await World.CreateBucketAsync();
        await World.PutAsync("/bucket/source", "content");
    }

    /// <summary>Another bucket of the same name, with objects where the request looks for its own.</summary>
    private string RemakeBucket(string key)
    {
        World.Store.Metadata.Forget("bucket");
        var request = new CreateBucketRequest("bucket", "another", "here")
        {
            Settings = [new(BucketSettingNames.Tagging, "<Tagging/>"u8.ToArray())],
        };
        Done(World.Store.Objects.CreateBucketAsync(request, default)).Error.ShouldBe(ObjectError.None);
        foreach (var name in new[] { key, "source", "k", "none" })
        {
            World.Store.ReplaceAsync(new ObjectPath("bucket", Encoding.UTF8.GetBytes(name)), name).Wait();
        }

        return ShowBucket();
    }

    private string ShowBucket()
    {
        var bucket = Done(World.Store.Metadata.FindBucketAsync("bucket", default))!;
        var everything = new VersionListQuery(default, default, default, VersionMarker: null, MaxItems: 100);
        var versions = Done(World.Store.Metadata.ListVersionsAsync(bucket, everything, default)).Items;
        var uploads = Done(World.Store.Metadata.ListUploadsAsync(
            bucket, new UploadListQuery(default, default, default, UploadIdMarker: null, MaxItems: 100), default));
        var shown = versions.Select(item => $"{item.Version!.ReferenceId} {item.Version.Tags.Count}");
        return $"{bucket.Id} {bucket.Settings.Count} {uploads.Items.Count} {string.Join(", ", shown)}";
    }

    private static T Done<T>(ValueTask<T> step) => step.AsTask().GetAwaiter().GetResult();

    private static string? Expect(S3Operation operation, ErrorRow row, RequestFault fault)
    {
        var own = row.Answers.Where(answer => answer.Fault == fault).Select(answer => answer.Answer).SingleOrDefault();
        return own ?? (fault == RequestFault.MalformedInput && row.Malformed is { } malformed
            ? malformed.Answer
            : ErrorTable.Rule(operation, fault));
    }

    private static string Show(Answer answer) => $"{answer.Status} {(answer.Status >= 300 ? answer.Code : "")}".Trim();

    /// <summary>Each operation has names of its own, because some of them make what was missing.</summary>
    private Task<Answer> AskAsync(S3Operation operation, ErrorRow row, RequestFault? fault)
    {
        var malformed = fault == RequestFault.MalformedInput ? row.Malformed : null;
        var own = operation.Name.ToLowerInvariant();
        var bucket = fault == RequestFault.MissingBucket ? $"no-{own}"[..Math.Min(own.Length + 3, 63)] : "bucket";
        var key = fault == RequestFault.MalformedInput ? "source" : own;
        var path = operation.ControlPathOf(bucket) ?? operation.Level switch
        {
            S3Level.Service => "/",
            S3Level.Bucket => $"/{bucket}",
            _ => $"/{bucket}/{key}",
        };
        string?[] selectors = [operation.Selector, .. operation.Refinements];
        var query = Merge([.. selectors.OfType<string>().Select(ToParameter), .. row.Query], malformed?.Query);
        List<(string, string)> headers = [.. row.Headers];
        if (operation.Header is { } header && operation.ControlPath is null)
        {
            headers.Add((header, fault == RequestFault.MissingKey && operation.Selector is null
                ? "/bucket/none"
                : "/bucket/source"));
        }

        var text = malformed?.Body ?? row.Body;
        var body = text is null ? null : Encoding.UTF8.GetBytes(text);
        if (body is not null)
        {
            headers.Add(("Content-MD5", Convert.ToBase64String(MD5.HashData(body))));
        }

        return SendAsync(operation.Method, path, query, Merge(headers, malformed?.Headers), body, fault);
    }

    private Task<Answer> SendAsync(
        string method,
        string path,
        IReadOnlyList<(string Name, string Value)> query,
        IReadOnlyList<(string Name, string Value)> headers,
        byte[]? body,
        RequestFault? fault)
    {
        var accessKey = fault switch
        {
            RequestFault.UnknownAccessKey => "AKIANOBODY",
            RequestFault.ForeignBucket => GatewayWorld.StrangerKey,
            _ => GatewayWorld.AccessKey,
        };
        var secret = fault == RequestFault.WrongSignature ? "another secret" : GatewayWorld.Secret;
        var signer = new RequestSigner(accessKey, secret, World.Options.Region, World.Time.GetUtcNow())
        {
            Host = World.Address.ToString(),
        };
        var hash = body is null ? RequestSigner.EmptyHash : RequestSigner.Sha256Hex(body);
        var head = Encoding.UTF8.GetString(
            GatewayWorld.Head(signer.SignHeader(method, path, query, headers, hash), body?.LongLength));
        if (fault == RequestFault.NoCredentials)
        {
            head = string.Join("\r\n", head.Split("\r\n").Where(line => !line.StartsWith("Authorization:")));
        }

        return RawClient.SendAsync(World.Address, Encoding.UTF8.GetBytes(head), body);
    }

    private static (string Name, string Value) ToParameter(string selector) => selector.Split('=') switch
    {
        [var name, var value] => (name, value),
        ["uploadId"] => ("uploadId", "none"),
        ["partNumber" or "id" or "annotationName"] => (selector, "1"),
        _ => (selector, ""),
    };

    private static List<(string Name, string Value)> Merge(
        List<(string Name, string Value)> right, IReadOnlyList<(string Name, string Value)>? wrong) =>
        [.. right.Where(item => wrong?.Any(other => other.Name == item.Name) != true), .. wrong ?? []];
}
