using System.Security.Cryptography;
using Ambry.Gateway;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Authorization;

/// <summary>Conditions on the attributes of an object hold for every way to give an object these attributes.</summary>
public sealed class StoredAttributeTests : AccessTest
{
    private const string Sse = "x-amz-server-side-encryption";
    private const string KeyId = Sse + "-aws-kms-key-id";
    private const string Kms = $"{Sse}: aws:kms|{KeyId}: ";
    private const string Keys = "arn:aws:kms:us-east-1:000000000000:";
    private const string Everybody = "http://acs.amazonaws.com/groups/global/AllUsers";
    private const string Data = "bucket/data/*";
    private const string Rename = "PUT /bucket/data/new?renameObject|x-amz-rename-source: tmp";
    private const string Append = "PUT /bucket/data/old|x-amz-write-offset-bytes: 1";

    private static readonly string Customer = $"{Sse}-customer-algorithm: AES256"
        + $"|{Sse}-customer-key: {Convert.ToBase64String(new byte[32])}"
        + $"|{Sse}-customer-key-MD5: {Convert.ToBase64String(MD5.HashData(new byte[32]))}";

    /// <summary>The headers of an upload, and a condition that they meet.</summary>
    public static TheoryData<string, string> Attributes => new()
    {
        { Customer, $"'Null':{{'s3:{Sse}-customer-algorithm':false}}" },
        { $"{Sse}: AES256", Is(Sse, "AES256") },
        { Kms + "payroll", Is(KeyId, Keys + "key/payroll") },
        { PublicRead, Is("x-amz-acl", "public-read") },
        { "x-amz-grant-read: id=stranger", Is("x-amz-grant-read", "id=stranger") },
        { "x-amz-storage-class: ONEZONE_IA", Is("x-amz-storage-class", "ONEZONE_IA") },
        { "x-amz-website-redirect-location: /a", Is("x-amz-website-redirect-location", "/a") },
        { "x-amz-tagging: a=b", Is("RequestObjectTag/a", "b") },
    };

    /// <summary>A condition, headers that meet it in another spelling, and headers that do not meet it.</summary>
    public static TheoryData<string, string, string> Spellings => new()
    {
        { Is(KeyId, Keys + "key/payroll"), Kms + "payroll", Kms + "team-a-1" },
        { Is(KeyId, Keys + "key/payroll"), Kms + "alias/payroll", Kms + "alias/team-a-1" },
        { Is(KeyId, Keys + "key/payroll"), Kms + "arn:aws:kms:eu-west-1:000000000000:alias/payroll", "a: b" },
        { Is(KeyId, Keys + "key/payroll"), Kms + "arn:aws:kms:payroll", Kms + "arn:aws:kms:team-a-1" },
        { Is(KeyId, "arn:aws:kms:payroll"), Kms + "payroll", Kms + "team-a-1" },
        { Is(KeyId, "arn:aws:kms:us-east-1::key/payroll"), Kms + "arn:aws:kms:::key/payroll", Kms + "team-a-1" },
        { Is(KeyId, "alias/payroll"), Kms + Keys + "key/payroll", Kms + "team-a-1" },
        { Is(KeyId, $"arn:aws:kms:eu-west-1:{OwnerNumber}:key/payroll"), Kms + "payroll", Kms + "team-a-1" },
        { Is(KeyId, Keys + "alias/aws/s3"), $"{Sse}: aws:kms", $"{Sse}: AES256" },
        { $"'StringLike':{{'s3:{KeyId}':'*:key/pay*'}}", Kms + "payroll", Kms + "team-a-1" },
        { Is("x-amz-storage-class", "STANDARD"), "a: b", "x-amz-storage-class: ONEZONE_IA" },
        { Is("x-amz-acl", "public-read"), $"x-amz-grant-read: uri={Everybody}", "x-amz-grant-read: id=stranger" },
        { Is("x-amz-acl", "public-read"), $"x-amz-grant-full-control: uri={Everybody}", "x-amz-acl: private" },
        { Is("x-amz-acl", "public-read"), "x-amz-acl: public-read-write", "x-amz-acl: authenticated-read" },
        { Is("x-amz-grant-read", $"uri={Everybody}"), PublicRead, "x-amz-acl: bucket-owner-read" },
        { Is("x-amz-grant-read", "id=stranger"), "x-amz-grant-read: ID = \"stranger\"", "x-amz-grant-read: id=owner" },
        { Is("x-amz-grant-read", @"id=\'stranger\'"), "x-amz-grant-read: id=owner, id=stranger", PublicRead },
    };

    private protected override GatewayOptions Options => new() { AllowsCustomerKeysWithoutTls = true };

    [Theory]
    [MemberData(nameof(Attributes))]
    public async Task A_deny_holds_for_renames_appends_and_uploads_that_began_earlier(string headers, string condition)
    {
        var key = headers == Customer ? "|" + Customer : "";
        await ExpectAsync("200", Ann, $"PUT /bucket/tmp|{headers}", "a");
        await ExpectAsync("200", Ann, $"PUT /bucket/data/old|{headers}", "a");
        var upload = await BeginAsync(Ann, "data/parts", headers);
        var part = await ExpectAsync("200", Ann, $"PUT {upload}&partNumber=1{key}", "a");

        await SetPolicyAsync(Deny("PutObject", Data, "*", condition));

        await ExpectAsync(Denied, Ann, Rename);
        await ExpectAsync(Denied, Ann, Append + key, "b");
        await ExpectAsync(Denied, Ann, $"PUT {upload}&partNumber=2{key}", "b");
        await ExpectAsync(Denied, Ann, $"POST {upload}", Completion(part));
        await ExpectAsync("204", Ann, $"DELETE {upload}");
        await ExpectAsync("200", Ann, Rename.Replace("tmp", "x"));
    }

    [Theory]
    [MemberData(nameof(Attributes))]
    public async Task An_allow_admits_only_the_objects_and_uploads_that_meet_it(string headers, string condition)
    {
        var key = headers == Customer ? "|" + Customer : "";
        await ExpectAsync("200", Owner, $"PUT /bucket/tmp|{headers}", "a");
        var plain = await BeginAsync(Owner, "data/plain", "a: b");
        Attach(
            Ann, Allow("Get* Delete* PutObjectAcl PutObjectTagging", "*"), Allow("PutObject", Data, when: condition));

        await ExpectAsync(Denied, Ann, $"PUT {plain}&partNumber=1", "a");
        await ExpectAsync(Denied, Ann, Rename.Replace("tmp", "x"));
        await ExpectAsync("200", Ann, Rename);
        await UploadInPartsAsync(headers, key);
    }

    [Theory]
    [MemberData(nameof(Spellings))]
    public async Task A_condition_holds_for_every_spelling(string condition, string same, string different)
    {
        foreach (var statements in new string[][]
        {
            [Allow("*", "*"), Deny("PutObject", Data, when: condition)],
            [Allow("*", "*", when: condition.Replace("'String", "'StringNot"))],
        })
        {
            Attach(Ann, statements);
            await ExpectAsync(Denied, Ann, $"PUT /bucket/data/a|{same}");
            await ExpectAsync(Denied, Ann, $"PUT /bucket/data/a|x-amz-copy-source: bucket/x|{same}");
            await ExpectAsync(Denied, Ann, $"POST /bucket/data/a?uploads|{same}");
            var fields = same.Split('|').Select(line => line.Split(": ")).Select(pair => (pair[0], pair[1]));
            Show(await PostAsync(Ann, "data/a", [.. fields])).ShouldBe(Denied);
            await ExpectAsync("200", Ann, $"PUT /bucket/data/a|{different}");
        }
    }

    [Theory]
    [InlineData("/bucket")]
    [InlineData("/bucket/x")]
    public async Task A_condition_on_an_acl_holds_for_a_document(string path)
    {
        var closed = (await SendAsync(Owner, $"GET {path}?acl")).Text;
        await ExpectAsync("200", Owner, $"PUT {path}?acl|{PublicRead}");
        var open = (await SendAsync(Owner, $"GET {path}?acl")).Text;
        foreach (var condition in new[] { Is("x-amz-acl", "public-read"), Is("x-amz-grant-read", $"uri={Everybody}") })
        {
            Attach(Ann, Allow("*", "*"), Deny("Put*Acl", "*", when: condition));
            await ExpectAsync(Denied, Ann, $"PUT {path}?acl", open);
            await ExpectAsync("200", Ann, $"PUT {path}?acl", closed);
        }
    }

    [Fact]
    public async Task An_allow_for_some_keys_or_grantees_admits_no_others()
    {
        Attach(Ann, Allow("*", "*", when: $"'StringLike':{{'s3:{KeyId}':'{Keys}key/team-a-*'}}"));
        await ExpectAsync(Denied, Ann, $"PUT /bucket/a|{Kms}{Keys}key/team-a-:key/payroll");
        await ExpectAsync("200", Ann, $"PUT /bucket/a|{Kms}{Keys}key/team-a-1");
        Attach(Ann, Allow("*", "*", when: "'StringLike':{'s3:x-amz-grant-read':'id=str*'}"));
        await ExpectAsync(Denied, Ann, $"PUT /bucket/a|x-amz-grant-read: id=stranger,uri={Everybody}");
        await ExpectAsync("200", Ann, "PUT /bucket/a|x-amz-grant-read: id=stranger");
    }

    [Theory]
    [InlineData(Keys + "key/team-a-:key/payroll", 400)]
    [InlineData($"arn:aws:kms:us-east-1:{OtherNumber}:key/payroll", 400)]
    [InlineData($"arn:aws:kms:us-east-1:{OwnerNumber}:key/payroll", 200)]
    public async Task An_arn_names_a_key_of_the_store_or_of_the_own_account(string arn, int status) =>
        (await SendAsync(Ann, $"PUT /bucket/a|{Kms}{arn}")).Status.ShouldBe(status);

    [Theory]
    [InlineData("x-amz-acl", "private")]
    [InlineData("x-amz-acl", "bucket-owner-full-control")]
    [InlineData("x-amz-grant-full-control", "id=owner")]
    [InlineData("x-amz-storage-class", "STANDARD")]
    public async Task A_required_header_that_leaves_no_trace_does_not_stop_parts_or_appends(string name, string value)
    {
        await SetPolicyAsync(Deny("PutObject", Data, "*", Is(name, value).Replace("Equals", "NotEquals")));
        await UploadInPartsAsync($"{name}: {value}");
        await ExpectAsync("200", Ann, $"PUT /bucket/data/old|{name}: {value}", "a");
        await ExpectAsync("200", Ann, $"{Append}|{name}: {value}", "b");
    }

    [Fact]
    public async Task The_default_encryption_of_the_bucket_is_not_the_choice_of_the_writer()
    {
        await SetDefaultAsync("<SSEAlgorithm>AES256</SSEAlgorithm>");
        await SetPolicyAsync(Deny("PutObject", Data, "*", $"'Null':{{'s3:{Sse}':false}}"));
        await UploadInPartsAsync("a: b");
        await ExpectAsync("200", Ann, "PUT /bucket/tmp");
        await ExpectAsync("200", Ann, Rename);
        await ExpectAsync("200", Ann, $"PUT /bucket/tmp|{Kms}payroll");
        await ExpectAsync(Denied, Ann, Rename);
    }

    [Theory]
    [InlineData("payroll", "200")]
    [InlineData("team-a-1", Denied)]
    public async Task A_deny_of_other_keys_reads_the_default_in_all_its_conditions(string defaultKey, string expected)
    {
        await SetDefaultAsync($"<SSEAlgorithm>aws:kms</SSEAlgorithm><KMSMasterKeyID>{defaultKey}</KMSMasterKeyID>");
        var otherKey = Is(KeyId, Keys + "key/payroll").Replace("Equals", "NotEquals");
        await SetPolicyAsync(Deny("PutObject", Data, "*", $"{Is(Sse, "aws:kms")},{otherKey}"));

        await ExpectAsync(expected, Ann, "PUT /bucket/data/a");
        await ExpectAsync(Denied, Ann, $"PUT /bucket/data/a|{Kms}team-a-1");
    }

    [Theory]
    [InlineData("x-amz-acl", "private", $"x-amz-grant-read: uri={Everybody}")]
    [InlineData("x-amz-grant-read", "id=stranger", PublicRead)]
    public async Task A_list_of_admitted_acls_holds_for_the_other_kind_of_header(string key, string value, string other)
    {
        Attach(Ann, Allow("*", "*", when: Is(key, value).Replace("Equals", "EqualsIfExists")));

        await ExpectAsync(Denied, Ann, $"PUT /bucket/a|{other}");
        await ExpectAsync("200", Ann, $"PUT /bucket/a|{key}: {value}");
        await ExpectAsync("200", Ann, "PUT /bucket/a");
    }

    [Fact]
    public async Task A_deny_on_a_key_holds_when_the_bucket_chooses_it()
    {
        await ExpectAsync("200", Ann, "PUT /bucket/data/old", "a");
        await SetDefaultAsync("<SSEAlgorithm>aws:kms</SSEAlgorithm><KMSMasterKeyID>payroll</KMSMasterKeyID>");
        await SetPolicyAsync(Deny("PutObject", Data, "*", Is(KeyId, Keys + "key/payroll")));

        await ExpectAsync(Denied, Ann, "PUT /bucket/data/a");
        await ExpectAsync(Denied, Ann, "PUT /bucket/data/a|x-amz-write-offset-bytes: 0");
        await ExpectAsync("200", Ann, $"PUT /bucket/data/a|{Kms}team-a-1");
        await ExpectAsync("200", Ann, Append, "b");
    }

    [Theory]
    [InlineData($"'Null':{{'s3:{KeyId}':true}}", $"{Sse}: aws:kms", Kms + "payroll")]
    [InlineData("'StringLike':{'s3:x-amz-storage-class':'*'}", "x-amz-storage-class: STANDARD", "a: b")]
    [InlineData("'StringLike':{'s3:x-amz-grant-read':'*'}", "x-amz-grant-read: id=stranger", PublicRead)]
    [InlineData(
        "'StringNotEquals':{'s3:x-amz-grant-read':'id=stranger, id=owner'}",
        "x-amz-grant-read: id=stranger",
        "x-amz-grant-read: id=owner,id=stranger")]
    public async Task A_test_for_a_header_or_a_whole_list_keeps_its_meaning(string when, string denied, string allowed)
    {
        await SetPolicyAsync(Deny("PutObject", Data, "*", when));
        await ExpectAsync(Denied, Ann, $"PUT /bucket/data/a|{denied}");
        await UploadInPartsAsync(allowed);
    }

    [Fact]
    public async Task A_deny_on_a_lock_holds_for_an_upload_that_began_earlier()
    {
        await ExpectAsync("200", Owner, "PUT /locked|x-amz-bucket-object-lock-enabled: true");
        var begun = await ExpectAsync("200", Ann, "POST /locked/a?uploads|x-amz-object-lock-legal-hold: ON");
        var part = $"PUT /locked/a?partNumber=1&uploadId={begun.Value("UploadId")}";
        foreach (var (hold, expected) in new[] { ("OFF", "200"), ("ON", Denied) })
        {
            Attach(Ann, Allow("*", "*"), Deny("PutObject", "*", when: Is("object-lock-legal-hold", hold)));
            await ExpectAsync(expected, Ann, part);
        }
    }

    [Fact]
    public async Task The_public_access_block_stops_writes_that_keep_a_public_acl()
    {
        await ExpectAsync("200", Owner, $"PUT /bucket/tmp|{PublicRead}", "a");
        await ExpectAsync("200", Owner, $"PUT /bucket/data/old|{PublicRead}", "a");
        var upload = await BeginAsync(Owner, "data/parts", PublicRead);
        var part = await ExpectAsync("200", Owner, $"PUT {upload}&partNumber=1", "a");
        await ExpectAsync("200", Owner, "PUT /bucket?publicAccessBlock", Block("BlockPublicAcls"));

        await ExpectAsync(Denied, Owner, Rename);
        await ExpectAsync(Denied, Owner, Append, "b");
        await ExpectAsync(Denied, Owner, $"POST {upload}", Completion(part));
        await ExpectAsync("200", Owner, Rename.Replace("tmp", "x"));
    }

    [Fact]
    public async Task A_policy_for_everybody_who_names_a_key_is_public()
    {
        await ExpectAsync("200", Owner, "PUT /bucket?publicAccessBlock", Block("BlockPublicPolicy"));
        var policy = Document(Allow("PutObject", Data, "*", Is(KeyId, Keys + "key/payroll")));
        await ExpectAsync(Denied, Owner, "PUT /bucket?policy", policy);
    }

    private protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        await SetOwnershipAsync();
        await World.Kms.CreateAsync("payroll", null, default);
        await World.Kms.CreateAsync("team-a-1", null, default);
        Attach(Ann, Allow("*", "*"));
    }

    private static string Is(string key, string value) => $"'StringEquals':{{'s3:{key}':'{value}'}}";

    private Task<Answer> SetDefaultAsync(string elements) => ExpectAsync(
        "200",
        Owner,
        "PUT /bucket?encryption",
        $"<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>{elements}"
        + "</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>");

    private async Task UploadInPartsAsync(string headers, string key = "")
    {
        var upload = await BeginAsync(Ann, "data/parts", headers);
        var part = await ExpectAsync("200", Ann, $"PUT {upload}&partNumber=1{key}", "a");
        await ExpectAsync("200", Ann, $"POST {upload}{key}", Completion(part));
    }
}
