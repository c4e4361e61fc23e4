using System.Net;
using Ambry.Gateway.InProcess;
using Ambry.Metadata;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.InProcess;

public sealed class InProcessObjectTests : InProcessTest, IAsyncLifetime
{
    private const string Sse = "x-amz-server-side-encryption";
    private const string Versioning = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
    private const string DefaultEncryption = "<ServerSideEncryptionConfiguration><Rule>"
        + "<ApplyServerSideEncryptionByDefault><SSEAlgorithm>aws:kms</SSEAlgorithm>"
        + "</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>";

    private const string DefaultRetention = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>"
        + "<Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule>"
        + "</ObjectLockConfiguration>";

    /// <summary>A key of 32 zeros.</summary>
    private const string CustomerKey = $"{Sse}-customer-algorithm: AES256|{Sse}-customer-key: "
        + $"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=|{Sse}-customer-key-MD5: cLyPS3KoaSFGi/joRB3OUQ==";

    private readonly InMemoryMetadataStore _shards = InMemoryMetadataStore.Create(new MetadataOptions());

    private protected override IMetadataStore Shards => _shards;

    async Task IAsyncLifetime.DisposeAsync()
    {
        await DisposeAsync();
        await _shards.DisposeAsync();
    }

    [Fact]
    public async Task A_client_reads_what_a_worker_wrote_under_the_buckets_defaults()
    {
        await SetDefaultsAsync();
        var write = new WriteRequest("bucket", "a/ä+%2F", new MemoryStream("written"u8.ToArray()))
        {
            Headers = HeadersOf("Content-Type: text/plain"),
            UserMetadata = [new("colour", "red")],
            Tags = [new("a b", "c+d=e")],
        };

        var written = await S3.WriteAsync(As(Owner), write, default);

        var got = await ExpectAsync("200", Owner, "GET /bucket/a/ä+%2F");
        got.Text.ShouldBe("written");
        got["ETag"].ShouldBe($"\"{written.ETag}\"");
        got["x-amz-version-id"].ShouldBe(written.VersionId.ShouldNotBeNull());
        (got["Content-Type"], got["x-amz-meta-colour"]).ShouldBe(("text/plain", "red"));
        (got[Sse], got["x-amz-object-lock-mode"]).ShouldBe(("aws:kms", "COMPLIANCE"));
        var tags = await ExpectAsync("200", Owner, "GET /bucket/a/ä+%2F?tagging");
        (tags.Value("Key"), tags.Value("Value")).ShouldBe(("a b", "c+d=e"));
    }

    [Fact]
    public async Task A_worker_reads_a_range_of_an_old_encrypted_version()
    {
        await SetDefaultsAsync();
        var text = string.Concat(Enumerable.Range(0, 30_000));
        var old = await ExpectAsync("200", Owner, "PUT /bucket/k", text);
        await ExpectAsync("200", Owner, "PUT /bucket/k");
        var read = new ReadRequest("bucket", "k") { VersionId = old["x-amz-version-id"] };

        (await ReadAsync(As(Owner), read)).ShouldBe(text);
        (await ReadAsync(As(Owner), read with { Range = (65_530, 70_000) })).ShouldBe(text[65_530..70_001]);
        (await ReadAsync(As(Owner), read with { VersionId = null })).ShouldBe("");
        World.Store.OpenReaders.ShouldBe(0);
        await Should.ThrowAsync<ArgumentException>(() => ReadAsync(As(Owner), read with { Range = (5, 4) }));
    }

    [Fact]
    public async Task Tags_and_locks_need_their_own_rights()
    {
        await SetDefaultsAsync();
        await ExpectAsync("200", Owner, "PUT /bucket/k|x-amz-tagging: a=b|x-amz-meta-m: v", "text");
        Attach(Ann, Allow("GetObject", "bucket/*"));

        await using var all = await S3.ReadAsync(As(Owner), new("bucket", "k"), default);
        await using var some = await S3.ReadAsync(As(Ann), new("bucket", "k"), default);

        all.Tags.ShouldBe([new("a", "b")]);
        all.Headers["x-amz-object-lock-mode"].ShouldBe("COMPLIANCE");
        some.Tags.ShouldBeNull();
        some.Headers.Keys.ShouldBe(["Content-Type", Sse, $"{Sse}-aws-kms-key-id"], ignoreOrder: true);
        some.UserMetadata.ShouldBe([new("m", "v")]);
    }

    [Theory]
    [InlineData(Denied, Eve, "x", "")]
    [InlineData(Denied, Anonymous, "x", "")]
    [InlineData(Denied, Ann, "absent", "")]
    [InlineData(Denied, Owner, "secret", "")]
    [InlineData("404 NoSuchKey", Owner, "absent", "")]
    [InlineData("412 PreconditionFailed", Ann, "x", "If-Match: other")]
    [InlineData("416 InvalidRange", Ann, "x", "Range: bytes=7-")]
    [InlineData("400 InvalidRequest", Owner, "sealed", "")]
    public async Task Both_refuse_the_same_reads(string refusal, string caller, string key, string headers)
    {
        Attach(Ann, Allow("GetObject", "bucket/*"));
        await WriteAsync(Owner, "sealed", "text", CustomerKey);
        await WriteAsync(Owner, "secret", "text", "x-amz-tagging: class=secret");
        await SetPolicyAsync(
            Deny("GetObject", "bucket/*", "*", "'StringEquals':{'s3:ExistingObjectTag/class':'secret'}"));

        await ExpectAsync(refusal, caller, $"GET /bucket/{key}|{headers}".TrimEnd('|'));
        (await OutcomeAsync(ReadAsync(As(caller), new("bucket", key) { Headers = HeadersOf(headers) })))
            .ShouldBe(refusal);
    }

    [Theory]
    [InlineData(Denied, Eve, "")]
    [InlineData(Denied, Ann, "x-amz-tagging: a=b")]
    [InlineData(Denied, Owner, PublicRead)]
    [InlineData(Denied, Owner, $"{Sse}: AES256")]
    [InlineData("412 PreconditionFailed", Ann, "If-None-Match: *")]
    [InlineData("400 BadDigest", Ann, "x-amz-checksum-crc32: AAAAAA==")]
    [InlineData("400 InvalidStorageClass", Ann, "x-amz-storage-class: TAPE")]
    [InlineData("400 InvalidRequest", Owner, "x-amz-object-lock-legal-hold: ON")]
    public async Task Both_refuse_the_same_writes(string refusal, string caller, string headers)
    {
        Attach(Ann, Allow("PutObject", "bucket/*"));
        await SetOwnershipAsync();
        await ExpectAsync("200", Owner, "PUT /bucket?publicAccessBlock", Block("BlockPublicAcls"));
        await SetPolicyAsync(Deny("PutObject", "bucket/*", "*", $"'StringEquals':{{'s3:{Sse}':'AES256'}}"));

        await ExpectAsync(refusal, caller, $"PUT /bucket/x|{headers}".TrimEnd('|'), "new");
        (await OutcomeAsync(WriteAsync(caller, "x", "new", headers))).ShouldBe(refusal);
        (await ReadAsync(As(Owner), new("bucket", "x"))).ShouldBe("content");
    }

    [Fact]
    public async Task A_quota_also_binds_content_of_unknown_length()
    {
        await _shards.Quotas.SetAsync((await _shards.FindBucketAsync("bucket", default))!, new Quota(10), default);

        var refusal = Show(await SendAsync(Owner, "PUT /bucket/k", "four"));

        refusal.ShouldEndWith("QuotaExceeded");
        (await OutcomeAsync(WriteAsync(Owner, "k", "four"))).ShouldBe(refusal);
        (await WriteAsync(Owner, "k", "one")).SizeBytes.ShouldBe(3);
    }

    [Fact]
    public async Task The_writer_owns_its_object_where_the_bucket_says_so()
    {
        await SetOwnershipAsync();
        await SetPolicyAsync(Allow("PutObject", "bucket/*", OtherNumber));

        await WriteAsync(Other, "k", "theirs");

        await ExpectAsync(Denied, Owner, "GET /bucket/k");
        await ExpectAsync("200", Other, "GET /bucket/k");
    }

    [Theory]
    [InlineData("'Bool':{'aws:SecureTransport':'false'}", null, true, "ok")]
    [InlineData("'Bool':{'aws:SecureTransport':'false'}", "10.0.0.1", false, Denied)]
    [InlineData("'NotIpAddress':{'aws:SourceIp':'10.0.0.0/8'}", null, true, Denied)]
    [InlineData("'NotIpAddress':{'aws:SourceIp':'10.0.0.0/8'}", "10.0.0.1", true, "ok")]
    [InlineData("'Null':{'s3:TlsVersion':'false'}", null, true, "ok")]
    [InlineData("'Null':{'s3:authType':'false'}", null, true, "ok")]
    public async Task Conditions_see_the_origin_of_the_requester(
        string denyWhen, string? client, bool isSecure, string outcome)
    {
        await SetPolicyAsync(Deny("GetObject", "bucket/*", "*", denyWhen));
        var who = client is null
            ? As(Owner)
            : As(Owner) with { Origin = new(IPAddress.Parse(client), isSecure, false) };

        (await OutcomeAsync(ReadAsync(who, new("bucket", "x")))).ShouldBe(outcome);
    }

    [Theory]
    [InlineData("400 InvalidRequest", "", "")]
    [InlineData("400 InvalidRequest", "x", "x-amz-copy-source: bucket/x")]
    [InlineData("501 NotImplemented", "x", "x-amz-write-offset-bytes: 7")]
    [InlineData("400 IncompleteBody", "x", "Content-Length: 4")]
    public async Task A_write_is_never_another_operation_or_a_part_of_its_content(
        string refusal, string key, string headers)
    {
        (await OutcomeAsync(WriteAsync(Owner, key, "new", headers))).ShouldBe(refusal);
        (await ReadAsync(As(Owner), new("bucket", "x"))).ShouldBe("content");
    }

    [Fact]
    public async Task Names_headers_and_sessions_have_the_limits_of_a_request()
    {
        World.Callers["late"] = World.Callers[Owner] with { ExpiresAt = World.Time.GetUtcNow() };

        (await OutcomeAsync(WriteAsync("late", "k", ""))).ShouldBe("400 ExpiredToken");
        (await OutcomeAsync(WriteAsync(Owner, new string('k', 1025), ""))).ShouldBe("400 KeyTooLongError");
        (await OutcomeAsync(WriteAsync(Owner, "\ud800", ""))).ShouldBe("400 InvalidURI");
        (await OutcomeAsync(WriteAsync(Owner, "k", "", $"Expires: {new string('x', 20_000)}")))
            .ShouldBe("400 RequestHeaderSectionTooLarge");
        (await OutcomeAsync(ReadAsync(As(Owner), new("bucket/x", "x")))).ShouldBe("400 InvalidBucketName");
    }

    private async Task SetDefaultsAsync()
    {
        await ExpectAsync("200", Owner, "PUT /bucket?versioning", Versioning);
        await ExpectAsync("200", Owner, "PUT /bucket?encryption", DefaultEncryption);
        await ExpectAsync("200", Owner, "PUT /bucket?object-lock", DefaultRetention);
    }
}
