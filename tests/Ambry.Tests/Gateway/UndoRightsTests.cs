using System.Buffers.Text;
using System.Text;
using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Metadata;
using Ambry.Testing.Metadata;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>
/// The keys that a right of undo covers, and the callers that may grant it. The root has deleted "home/a", "hr/b"
/// (which has a tag) and "hr/c". A statement is written as "Effect Actions Resources", and "!" means NotResource.
/// </summary>
public sealed class UndoRightsTests : GatewayTest
{
    private const string S3 = "Allow s3:* *";

    private readonly InMemoryMetadataStore _shards = InMemoryMetadataStore.Create(
        new MetadataOptions { ShardCount = 3 }, time: new FakeTimeProvider(GatewayWorld.Start));

    private protected override IMetadataStore Shards => _shards;

    public static IEnumerable<object[]> Scopes =>
        from kind in (string[])["iam", "minio", "bucket"]
        from row in (ValueTuple<string, string>[])
        [
            ("Allow undo:* bucket", "home/a hr/b hr/c"),
            ("Allow undo:* bucket/*", "home/a hr/b hr/c"),
            ("Allow undo:* bucket/home/*", "home/a"),
            ("Allow undo:* bucket/*c", "hr/c"),
            ("Allow undo:* !bucket/hr/*", "home/a"),
            ("Allow undo:* !bucket", ""),
            ("Allow undo:* bucket;Deny undo:* bucket/hr/*", "home/a"),
            ("Allow undo:* bucket;Deny undo:* bucket/*", ""),
            ("Allow undo:* bucket/hr/*;Deny undo:* bucket", ""),
            ("Allow undo:* bucket;Deny undo:* !bucket", "home/a hr/b hr/c"),
            ("Allow undo:* bucket;Deny undo:* !bucket,bucket/home/*", "home/a"),
        ]
        select new object[] { kind, row.Item1, row.Item2 };

    [Theory]
    [InlineData(S3, 204)]
    [InlineData($"{S3};Allow undo:* bucket", 403)]
    public async Task Nobody_drops_a_deny_of_everything_that_keeps_it_from_erasing(string rights, int status)
    {
        AddUser(rights);
        (await PutPolicyAsync("Deny * bucket/hr/*", GatewayWorld.AccessKey)).ShouldBe(204);

        (await PutPolicyAsync("", "user")).ShouldBe(status);
    }

    [Theory]
    [MemberData(nameof(Scopes))]
    public async Task Each_key_is_decided(string kind, string statements, string keys)
    {
        AddUser(kind == "bucket" ? S3 : $"{S3};{statements}", isMinio: kind == "minio");
        if (kind == "bucket")
        {
            (await PutPolicyAsync(statements, GatewayWorld.AccessKey)).ShouldBe(204);
        }

        string[] wanted = keys.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        (await AskAsync("GET", "")).Values("Key").ShouldBe(wanted);
        (await AskAsync("GET", "event=")).Values("Objects").Sum(int.Parse).ShouldBe(wanted.Length);
        (await AskAsync("POST", "")).Values("Key").ShouldBeEmpty();
        (await World.GetAsync("/bucket")).Values("Key").ShouldBe(wanted);
        (await AskAsync("DELETE", "")).Values("Key").ShouldBeEmpty();
        await PutPolicyAsync("", GatewayWorld.AccessKey);
        (await AskAsync("GET", "", GatewayWorld.AccessKey)).Values("Key")
            .ShouldBe(((string[])["home/a", "hr/b", "hr/c"]).Except(wanted));
    }

    [Fact]
    public async Task A_key_that_is_left_out_is_named_to_a_caller_who_may_list_it_and_else_counted()
    {
        AddUser($"{S3};Allow undo:* bucket;Deny undo:Erase,undo:Restore bucket/hr/*;Deny undo:List bucket/hr/c");

        foreach (string method in (string[])["POST", "DELETE"])
        {
            var answer = await AskAsync(method, "");
            (answer.Value("Count"), answer.Values("Key").Single(), answer.Value("Denied")).ShouldBe(("1", "hr/b", "1"));
        }
    }

    [Fact]
    public async Task A_marker_spells_no_hidden_key()
    {
        AddUser($"{S3};Allow undo:List bucket/hr/c");
        List<string> keys = [];
        for (string? query = "max-keys=1"; query is not null;)
        {
            var page = await AskAsync("GET", query);
            keys.AddRange(page.Values("Key"));
            string? marker = page.Value("NextMarker");
            (marker is not null && Base64Url.IsValid(marker)).ShouldBeFalse();
            query = marker is null ? null : $"max-keys=1&marker={marker}";
        }

        keys.ShouldBe(["hr/c"]);
    }

    [Theory]
    [InlineData("Allow undo:List bucket tagged", "hr/b")]
    [InlineData("Allow undo:List bucket;Deny undo:List bucket tagged", "home/a hr/c")]
    public async Task A_condition_sees_the_tags_of_each_object(string statements, string keys)
    {
        AddUser($"{S3};{statements}");

        (await AskAsync("GET", "")).Values("Key").ShouldBe(keys.Split(' '));
    }

    [Theory]
    [InlineData("Allow undo:List other", 403)]
    [InlineData("Allow undo:List other/*", 403)]
    [InlineData("Allow undo:List *c", 403)]
    [InlineData("Allow undo:List bucket;Deny undo:List bucket/*", 403)]
    [InlineData("Allow undo:List bucket/none/*", 200)]
    public async Task A_request_needs_the_action_on_some_key(string statements, int status)
    {
        AddUser($"{S3};{statements}");

        (await AskAsync("GET", "")).Status.ShouldBe(status);
    }

    [Theory]
    [InlineData("", "", "Allow undo:* bucket", 403)]
    [InlineData("", "", @"Allow \u0075ndo:e* bucket/hr/*", 403)]
    [InlineData("", "", "Allow undo:List !bucket/hr/*", 403)]
    [InlineData("", "", "Deny undo:* bucket", 204)]
    [InlineData("Allow undo:List bucket", "", "Allow undo:List bucket", 204)]
    [InlineData("Allow undo:List bucket", "", "Allow undo:* bucket", 403)]
    [InlineData("Allow undo:List bucket tagged", "", "Allow undo:List bucket", 403)]
    [InlineData("Allow undo:* bucket/home/*", "", "Allow undo:* bucket/home/a/*", 204)]
    [InlineData("Allow undo:* bucket/home/*", "", "Allow undo:* bucket/h*", 403)]
    [InlineData("Allow undo:* bucket/home/", "", "Allow undo:* bucket/home/*", 403)]
    [InlineData("Allow undo:* bucket;Deny undo:* bucket/hr/*", "", "Allow undo:* bucket", 403)]
    [InlineData("Allow undo:* bucket;Deny undo:* bucket/hr/*", "", "Allow undo:* bucket/home/*", 204)]
    [InlineData("Allow undo:* bucket", "Deny undo:Erase bucket/hr/*", "Allow s3:GetObject bucket/*", 403)]
    [InlineData("Allow undo:* bucket", "Deny undo:Erase bucket/hr/*", "", 403)]
    [InlineData("", "Allow undo:List bucket", "", 204)]
    public async Task Nobody_grants_an_action_without_holding_it(string own, string before, string after, int status)
    {
        AddUser($"{S3};{own}");
        (await PutPolicyAsync(before, GatewayWorld.AccessKey)).ShouldBe(204);

        (await PutPolicyAsync(after, "user")).ShouldBe(status);
        (await PutPolicyAsync(after, GatewayWorld.AccessKey)).ShouldBe(204);
    }

    [Theory]
    [InlineData("Allow undo:* bucket;Deny undo:Erase bucket/hr/*", 204)]
    [InlineData("Deny undo:Erase bucket/hr/*;Allow s3:GetObject,undo:Restore,UNDO:List bucket,bucket/*", 204)]
    [InlineData("Allow undo:* bucket/home/*;Deny undo:* bucket", 204)]
    [InlineData("Allow undo:* bucket", 403)]
    [InlineData("Allow undo:* bucket;Deny undo:Erase bucket/hr/* secure", 403)]
    public async Task A_caller_without_the_action_may_keep_or_narrow_a_stored_grant(string after, int status)
    {
        AddUser($"{S3};Deny undo:* *");
        await PutPolicyAsync("Allow undo:* bucket;Deny undo:Erase bucket/hr/*", GatewayWorld.AccessKey);

        (await PutPolicyAsync(after, "user")).ShouldBe(status);
    }

    [Theory]
    [InlineData("ann", "1", false)]
    [InlineData("ann", "2", true)]
    [InlineData("bob", "1", true)]
    public void A_grant_is_new_for_another_user_also_of_the_same_name(string name, string id, bool isNew)
    {
        UndoGrants.FindNew(Grant("ann", "1"), Grant(name, id), "bucket").Any().ShouldBe(isNew);

        static Policy Grant(string name, string id)
        {
            string arn = $"arn:aws:iam::111122223333:user/{name}";
            string text = Write("Allow undo:List bucket", $$""" "Principal": {"AWS": "{{arn}}"}, """);
            Policy.TryParseForBucket(text, "bucket", out var policy, out _).ShouldBeTrue();
            return policy.Bind(new Dictionary<string, string> { [arn] = id });
        }
    }

    [Theory]
    [InlineData(PrincipalKind.User, S3, $"{S3};Allow undo:* *")]
    [InlineData(PrincipalKind.Account, "", S3)]
    public async Task A_service_account_has_and_grants_no_more_than_both_of_its_policies_allow(
        PrincipalKind kind, string ofParent, string own)
    {
        World.Callers["user"] = World.Callers[GatewayWorld.AccessKey] with
        {
            Kind = kind,
            IsServiceAccount = true,
            Policies = ofParent is "" ? [] : [Compile(ofParent, isMinio: true)],
            SessionPolicies = [Compile(own, isMinio: true)],
        };

        (await AskAsync("DELETE", "")).Status.ShouldBe(403);
        (await PutPolicyAsync("Allow undo:* bucket", "user")).ShouldBe(403);
        (await PutPolicyAsync("Allow s3:GetObject bucket/*", "user")).ShouldBe(204);
    }

    private protected override async Task PrepareAsync()
    {
        await _shards.Trash.ConfigureAsync(isOn: true, TimeSpan.FromDays(1), null, default);
        await World.CreateBucketAsync();
        foreach (string key in (string[])["home/a", "hr/b", "hr/c"])
        {
            await World.PutAsync($"/bucket/{key}", key, ("x-amz-tagging", $"name={key[^1]}"));
            await World.SendAsync("DELETE", $"/bucket/{key}");
        }
    }

    private static string Write(string statements, string principal = "")
    {
        var items =
            from text in statements.Split(';', StringSplitOptions.RemoveEmptyEntries)
            let words = text.Split(' ')
            let resources = words[2].TrimStart('!').Split(',').Select(one => $"arn:aws:s3:::{one}")
            let condition = words.ElementAtOrDefault(3) switch
            {
                "tagged" => """, "Condition": {"StringEquals": {"s3:ExistingObjectTag/name": "b"}}""",
                "secure" => """, "Condition": {"Bool": {"aws:SecureTransport": "true"}}""",
                _ => "",
            }
            select $$"""
                { {{principal}} "Effect": "{{words[0]}}", "Action": {{Quote(words[1].Split(','))}},
                "{{(words[2][0] == '!' ? "Not" : "")}}Resource": {{Quote(resources)}} {{condition}} }
                """;
        return $$"""{"Statement": [{{string.Join(", ", items)}}]}""";

        static string Quote(IEnumerable<string> texts) => $"[\"{string.Join("\", \"", texts)}\"]";
    }

    private static NamedPolicy Compile(string statements, bool isMinio)
    {
        Policy? policy;
        (isMinio
            ? Policy.TryParseMinio(Write(statements), out policy, out _)
            : Policy.TryParse(Write(statements), PolicyKind.Identity, out policy, out _)).ShouldBeTrue();
        return new("own", policy!);
    }

    private void AddUser(string statements, bool isMinio = false)
    {
        var root = World.Callers[GatewayWorld.AccessKey];
        World.Callers["user"] = new(PrincipalKind.User, root.Account, "user")
        {
            AccountNumber = root.AccountNumber,
            Policies = [Compile(statements, isMinio)],
        };
    }

    /// <summary>Deletes the policy if there are no statements.</summary>
    private async Task<int> PutPolicyAsync(string statements, string key) => (await World.SendAsync(
        statements is "" ? "DELETE" : "PUT",
        "/bucket",
        [("policy", "")],
        body: statements is "" ? null : Encoding.UTF8.GetBytes(Write(statements, """ "Principal": "*", """)),
        accessKey: key)).Status;

    private Task<Answer> AskAsync(string method, string query, string key = "user") => World.SendAsync(
        method,
        "/bucket",
        [.. $"undo=&{query}".TrimEnd('&').Split('&').Select(pair => (pair.Split('=')[0], pair.Split('=')[1]))],
        accessKey: key);
}
