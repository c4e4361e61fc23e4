using System.Text;
using Ambry.Identity.Accounts;
using Ambry.Identity.Secrets;
using Ambry.Integration.Tests.Sessions;

namespace Ambry.Integration.Tests.Iam;

public sealed class KeyUseTests : SessionWorld
{
    private const string Never = " N/A N/A";

    private Keys _ann = null!;

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        _ann = await CreateUserAsync("ann", null);
    }

    [Fact]
    public async Task Every_valid_signature_is_a_use_even_if_the_request_is_denied()
    {
        (await ReadAsync(_ann with { Secret = "wrong" })).ShouldBe("403 SignatureDoesNotMatch");
        (await AskAsync(Gateway)).ShouldBe(Never);

        (await ReadAsync(_ann)).ShouldBe(Denied);
        (await AskAsync(Gateway)).ShouldBe("12:00 s3 us-east-1");

        Time.Advance(TimeSpan.FromMinutes(1));
        Keys session = (await StsAsync(_ann, "GetSessionToken")).Keys;
        Time.Advance(TimeSpan.FromMinutes(1));
        await ReadAsync(session);
        (await AskAsync(Gateway)).ShouldBe("12:01 sts us-east-1");
    }

    [Fact]
    public async Task Gateways_that_flush_together_keep_the_later_use()
    {
        TestGateway second = await StartGatewayAsync();
        await ReadAsync(_ann);
        Time.Advance(TimeSpan.FromMinutes(1));
        await second.CallAsync(_ann, "iam", "GetUser");
        (await Settings.ListAsync("key-use/", default)).ShouldBeEmpty("requests write nothing");
        Gateway.Line.BeforeWrite = _ => second.Uses.RunOnceAsync(default).AsTask();

        await Gateway.Uses.RunOnceAsync(default);

        (await AskAsync(await StartGatewayAsync())).ShouldBe("12:01 iam us-east-1");
    }

    [Fact]
    public async Task A_use_that_could_not_be_stored_is_stored_when_the_gateway_stops()
    {
        TestGateway second = await StartGatewayAsync();
        await ReadAsync(_ann);
        Gateway.Line.Cut();
        await Gateway.Uses.RunOnceAsync(default);
        Gateway.Line.Restore();
        (await AskAsync(second)).ShouldBe(Never);

        await Gateway.Uses.DisposeAsync();

        (await AskAsync(second)).ShouldBe("12:00 s3 us-east-1");
        Gateway.Line.BeforeWrite = name => throw new InvalidOperationException($"{name} is written again");
        await Gateway.Uses.RunOnceAsync(default);
    }

    [Fact]
    public async Task A_key_that_is_imported_again_starts_unused()
    {
        await Gateway.S3Async(Other, "GET /");
        await Gateway.Uses.RunOnceAsync(default);
        Time.Advance(TimeSpan.FromMinutes(1));
        var service = new CredentialService(Settings, SecretSeal.None, Time);
        await service.DeleteAsync(Other.AccessKey, default);
        await service.CreateAsync(new NewCredential(Other.AccessKey, Other.Secret), default);
        await Gateway.FollowAsync();

        (await IamAsync("GetAccessKeyLastUsed", $"AccessKeyId={Other.AccessKey}"))["LastUsedDate"].ShouldBeNull();
    }

    [Fact]
    public async Task The_entry_of_a_deleted_key_is_dropped_after_a_day()
    {
        await ReadAsync(_ann);
        await Gateway.Uses.RunOnceAsync(default);
        string shared = (await Settings.ListAsync("key-use/", default))
            .Single(setting => Encoding.UTF8.GetString(setting.Value.Span).Contains(_ann.AccessKey)).Name;
        string entries = """
            { "OLD": { "at": "2026-11-22T11:00:00Z", "service": "s3", "region": "r" },
              "NEW": { "at": "2026-11-23T11:00:00Z", "service": "s3", "region": "r" },
              "AKIAOTHER": { "at": "2020-01-01T00:00:00Z", "service": "s3", "region": "r" } }
            """;
        await Settings.PutAsync(shared, Encoding.UTF8.GetBytes(entries), null, default);

        await ReadAsync(_ann);
        await Gateway.Uses.RunOnceAsync(default);

        (await KeyUseLog.ListStoredAsync(Settings, default)).Keys.Except([Root.AccessKey])
            .ShouldBe([_ann.AccessKey, "NEW", Other.AccessKey], ignoreOrder: true);
    }

    private async Task<string> AskAsync(TestGateway gateway)
    {
        Reply reply = await gateway.CallAsync(Root, "iam", "GetAccessKeyLastUsed", $"AccessKeyId={_ann.AccessKey}");
        return $"{reply.Succeeded()["LastUsedDate"]?[11..16]} {reply["ServiceName"]} {reply["Region"]}";
    }
}
