using Ambry.Gateway;
using Ambry.Gateway.Scanning;
using Ambry.Objects;
using Ambry.Tests.Gateway.Minio;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Scanning;

/// <summary>What happens while a verdict is pending. The suite `scan` tries every way in with real scanners.</summary>
public sealed class UploadCheckTests : GatewayTest
{
    private Func<Task>? _beforeVerdict;

    private protected override GatewayOptions Options =>
        new() { Scanners = ScriptedScanner.Create(new FakeTimeProvider(), AnswerAsync) };

    [Fact]
    public async Task The_key_appears_only_after_the_verdict()
    {
        int status = 0;
        await SetAsync(new("clamd"));
        _beforeVerdict = async () => status = (await World.GetAsync("/bucket/key")).Status;

        (await World.PutAsync("/bucket/key", "clean")).Status.ShouldBe(200);

        (status, (await World.GetAsync("/bucket/key")).Text).ShouldBe((404, "clean"));
    }

    [Theory]
    [InlineData("x-id", "x-amz-copy-source")]
    [InlineData("renameObject", "x-amz-rename-source")]
    public async Task A_source_that_is_replaced_during_its_scan_is_scanned_again(string parameter, string header)
    {
        await World.PutAsync("/bucket/source", "clean");
        await SetAsync(new("clamd"));
        _beforeVerdict = async () =>
        {
            await SetAsync(null);
            await World.PutAsync("/bucket/source", "marked");
            await SetAsync(new("clamd"));
        };

        var answer = await World.SendAsync("PUT", "/bucket/key", [(parameter, "")], [(header, "/bucket/source")], []);

        answer.Code.ShouldBe("ContentRejected");
        (await World.GetAsync("/bucket/key")).Status.ShouldBe(404);
    }

    [Fact]
    public async Task An_owner_cannot_shed_the_check_by_deleting_its_bucket()
    {
        await World.SendAsync("DELETE", "/bucket");
        (await World.SendAsync("PUT", "/bucket", accessKey: GatewayWorld.StrangerKey)).Status.ShouldBe(200);
        await SetAsync(new("clamd"));

        (await World.SendAsync("DELETE", "/bucket", accessKey: GatewayWorld.StrangerKey)).Status.ShouldBe(204);
        (await IsCreatedWithCheckAsync()).ShouldBeTrue();
        (await World.SendAsync("DELETE", "/bucket")).Status.ShouldBe(204);
        (await IsCreatedWithCheckAsync()).ShouldBeFalse();

        async Task<bool> IsCreatedWithCheckAsync()
        {
            (await World.SendAsync("PUT", "/bucket", accessKey: GatewayWorld.StrangerKey)).Status.ShouldBe(200);
            var bucket = await World.Store.Objects.FindBucketAsync("bucket", default);
            return bucket.Value!.HasSetting(BucketSettingNames.Scan);
        }
    }

    [Fact]
    public async Task A_bucket_that_a_start_or_an_import_creates_has_the_check_of_its_name()
    {
        await World.SendAsync("DELETE", "/bucket");
        await World.SendAsync("PUT", "/bucket", accessKey: GatewayWorld.StrangerKey);
        await SetAsync(new("clamd"));
        (await World.SendAsync("DELETE", "/bucket", accessKey: GatewayWorld.StrangerKey)).Status.ShouldBe(204);

        (await World.Gateway.RootBuckets.EnsureAsync("bucket", policy: null, default)).ShouldBeNull();

        (await World.PutAsync("/bucket/key", "marked")).Code.ShouldBe("ContentRejected");
    }

    [Fact]
    public async Task A_bucket_that_another_gateway_has_just_deleted_is_created_with_its_check()
    {
        await SetAsync(new("clamd"));
        var store = World.Store.Objects;
        var former = (await store.FindBucketAsync("bucket", default)).Value!;
        await FormerChecks.KeepAsync(store, former, default);
        World.Store.AfterFindBucket = () =>
            World.Store.Metadata.DeleteBucketAsync(former, default).AsTask().IsCompletedSuccessfully.ShouldBeTrue();

        var created = await FormerChecks.CreateBucketAsync(store, new("bucket", former.Owner, former.Region), default);

        created.Error.ShouldBe(ObjectError.None);
        created.Value!.HasSetting(BucketSettingNames.Scan).ShouldBeTrue();
    }

    [Fact]
    public async Task Each_file_of_a_tar_upload_is_checked()
    {
        await SetAsync(new("clamd"));

        (string, string)[] headers = [("x-amz-meta-snowball-auto-extract", "true"), ("user-agent", "MinIO (linux)")];
        var answer = await World.SendAsync("PUT", "/bucket/a.tar", null, headers, SampleArchives.Tar("marked"));

        (answer.Code, (await World.GetAsync("/bucket/marked")).Status).ShouldBe(("ContentRejected", 404));
    }

    private async Task SetAsync(ScanRule? rule) =>
        (await World.Store.Objects.SetBucketSettingAsync("bucket", BucketSettingNames.Scan, rule?.Encode(), default))
            .Error.ShouldBe(ObjectError.None);

    private async Task<string?> AnswerAsync(string sent)
    {
        if (sent[^4..] != ScriptedScanner.ClamdEnd)
        {
            return null;
        }

        await (Interlocked.Exchange(ref _beforeVerdict, null)?.Invoke() ?? Task.CompletedTask);
        return sent.Contains("marked", StringComparison.Ordinal) ? "stream: Mark FOUND\0" : "stream: OK\0";
    }
}
