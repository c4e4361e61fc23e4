using System.Text.RegularExpressions;
using Amazon.S3.Model;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Admin;

/// <summary>`ambryctl undo` against a running store.</summary>
public sealed class UndoCommandTests(AmbryFixture fixture) : SharedStoreTest(fixture)
{
    [Fact]
    public async Task A_deleted_bucket_returns_with_its_objects_and_its_policy()
    {
        string policy = $$"""
            {"Statement":[{"Effect":"Deny","Principal":"*","Action":"s3:Get*","Resource":"arn:aws:s3:::{{Bucket}}/b"}]}
            """;
        await Fixture.S3.PutBucketPolicyAsync(Bucket, policy);
        await PutAndDeleteAsync("a");
        await PutAndDeleteAsync("b");
        await Fixture.S3.DeleteBucketAsync(Bucket);

        (await ControlAsync("undo buckets", 0)).ShouldMatch($@"{Bucket}@\d+ +root .* root +2 ");
        (await ControlAsync($"undo restore {Bucket}", 1)).ShouldContain("restore-bucket");
        (await ControlAsync($"undo restore-bucket {Bucket} --dry-run", 0)).ShouldContain("would be restored: b");
        (await ControlAsync($"undo restore-bucket {Bucket}", 0)).ShouldContain("restored 2");

        ((await GetAsync("a")).Text, (await GetAsync("b")).Status).ShouldBe(("text", 403));
        (await ControlAsync($"undo restore-bucket {Bucket}", 1))
            .ShouldMatch($@"name is taken: .* restored .*'ambryctl jobs'.* {Bucket}@\d+ --to {Bucket}'");
    }

    [Fact]
    public async Task The_status_names_a_bucket_policy_that_grants_undo_and_keeps_its_verdict()
    {
        foreach (string effect in (string[])["Deny", "Allow"])
        {
            await Fixture.S3.PutBucketPolicyAsync(Bucket, $$"""
                {"Statement":[{"Effect":"{{effect}}","Principal":"*","Action":"undo:Erase",
                "Resource":"arn:aws:s3:::{{Bucket}}/hr/*"}]}
                """);

            string status = await ControlAsync("status", 0);
            status.Contains($"undo: actions in the bucket {Bucket}").ShouldBe(effect == "Allow", status);
        }

        await Fixture.S3.DeleteBucketPolicyAsync(Bucket);
    }

    [Fact]
    public async Task An_object_under_a_disabled_master_key_waits_for_the_key()
    {
        const string Header = "x-amz-server-side-encryption";
        await ControlAsync($"kms create {Bucket}", 0);
        await PutAndDeleteAsync("key", (Header, "aws:kms"), ($"{Header}-aws-kms-key-id", Bucket));
        await ControlAsync($"kms disable {Bucket}", 0);

        (await ControlAsync($"undo restore {Bucket}", 1)).ShouldContain("failed 'key'");
        await ControlAsync($"kms enable {Bucket}", 0);
        await ControlAsync($"undo restore s3://{Bucket}/k --since 1h --to {Bucket}/monk", 0);

        (await GetAsync("monkey")).Text.ShouldBe("text");
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, true)]
    public async Task A_master_key_stays_while_undo_needs_it(bool hasObject, bool deletesBucket)
    {
        const string Header = "x-amz-server-side-encryption";
        await ControlAsync($"kms create {Bucket}", 0);
        if (hasObject)
        {
            await PutAndDeleteAsync("key", (Header, "aws:kms"), ($"{Header}-aws-kms-key-id", Bucket));
        }
        else
        {
            var byDefault = new ServerSideEncryptionByDefault
            {
                ServerSideEncryptionAlgorithm = "aws:kms",
                ServerSideEncryptionKeyManagementServiceKeyId = Bucket,
            };
            await Fixture.S3.PutBucketEncryptionAsync(new()
            {
                BucketName = Bucket,
                ServerSideEncryptionConfiguration = new()
                {
                    ServerSideEncryptionRules = [new() { ServerSideEncryptionByDefault = byDefault }],
                },
            });
        }

        await (deletesBucket ? Fixture.S3.DeleteBucketAsync(Bucket) : Task.CompletedTask);

        string refusal = await ControlAsync($"kms schedule-deletion {Bucket}", 1);

        await ControlAsync(Regex.Match(refusal, "'ambryctl (undo erase .*?)'").Groups[1].Value, 0);
        await ControlAsync($"kms schedule-deletion {Bucket}", 0);
    }

    [Fact]
    public async Task An_erasure_names_the_content_that_a_copy_holds()
    {
        await PutAndDeleteAsync("key");
        await ControlAsync($"undo restore {Bucket}", 0);
        (await ControlAsync($"undo list {Bucket}", 0)).ShouldMatch("deleted, restored +root .* key");

        (await ControlAsync($"undo erase {Bucket} --overwrite --yes", 1)).ShouldContain($"content of {Bucket}/key");

        (await GetAsync("key")).Text.ShouldBe("text");
        (await ControlAsync($"undo list {Bucket}", 0)).ShouldStartWith("0 objects");
        (await ControlAsync($"undo erase {Bucket} --overwrite --yes", 1)).ShouldContain($"content of {Bucket}/key");
        await DeleteAsync("key");
        await ControlAsync($"undo erase {Bucket} --overwrite --yes", 0);
    }

    [Fact]
    public async Task A_key_whose_earlier_object_was_erased_is_not_deleted_as_new()
    {
        await PutAsync("key", "old"u8.ToArray());
        string restore = $"undo restore {Bucket} --at {DateTime.UtcNow:O}";
        await ControlAsync(restore, 0);
        await PutAsync("key", "new"u8.ToArray());
        await ControlAsync($"undo erase {Bucket}/key --yes", 0);

        (await ControlAsync($"{restore} --delete-newer", 1)).ShouldContain("were erased");

        (await ControlAsync(restore, 0)).ShouldContain("erased from this bucket");
        (await GetAsync("key")).Text.ShouldBe("new");
    }

    [Theory]
    [InlineData("retain B 90m", 0, "for 90m")]
    [InlineData("retain B 0s", 0, "for 1m")]
    [InlineData("retain B default", 0, "for 7d")]
    [InlineData("retain B soon", 1, "a duration")]
    [InlineData("restore B", 1, "no deleted object matches")]
    [InlineData("restore B --at 8d", 1, "reaches back only to")]
    [InlineData("restore B --at 1s --since 1s", 1, "only one of")]
    [InlineData("restore B --delete-newer", 1, "only for a moment")]
    [InlineData("erase B", 2, "--yes")]
    [InlineData("erase --yes", 1, "either a bucket or all")]
    [InlineData("enable", 0, "on already")]
    [InlineData("status", 0, "Undo reaches back to")]
    public async Task A_verb_answers(string words, int exit, string expected) =>
        (await ControlAsync($"undo {words.Replace("B", Bucket)}", exit)).ShouldContain(expected);

    private async Task PutAndDeleteAsync(string key, params (string Name, string Value)[] headers)
    {
        (await PutAsync(key, "text"u8.ToArray(), headers)).Status.ShouldBe(200);
        await DeleteAsync(key);
    }

    private Task<string> ControlAsync(string line, int exit) => Programs
        .ControlAsync([.. line.Split(' '), "--admin", new Uri(Fixture.Ambry.AdminEndpoint).Authority])
        .ShouldExitAsync(exit);
}
