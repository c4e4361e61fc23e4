using Ambry.Configuration;
using Ambry.Handles;
using Ambry.Protocol;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Handles;

/// <summary>A key is replaced while clients, URLs and chunks of the old one go on; and what needs no key.</summary>
public sealed class KeyRotationTests : IDisposable
{
    private const string Old = "old-key-of-the-handle-api-012345678";
    private const string New = "new-key-of-the-handle-api-012345678";

    private static readonly KeyValuePair<string, string>[] Fields = [new("x-ambry-expiry", "1")];

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void The_first_key_signs_and_all_are_taken()
    {
        var before = new HandleKeys(Old);
        var known = new HandleKeys([Old, New], null);
        var turned = new HandleKeys([New, Old], null);
        var after = new HandleKeys(New);

        Takes(known, before).ShouldBeTrue();
        Takes(before, known).ShouldBeTrue("those that do not know the new key take what others sign");
        Takes(known, turned).ShouldBeTrue();
        Takes(turned, known).ShouldBeTrue();
        Takes(turned, before).ShouldBeTrue();
        Takes(after, turned).ShouldBeTrue();
        Takes(after, before).ShouldBeFalse();
        (turned.IsBearer($"Bearer {Old}"), turned.IsBearer($"Bearer {New}")).ShouldBe((true, true));
        (after.IsBearer($"Bearer {Old}"), after.IsBearer($"Bearer {New}")).ShouldBe((false, true));
    }

    [Fact]
    public async Task A_changed_file_changes_the_keys()
    {
        var time = new FakeTimeProvider();
        await File.WriteAllTextAsync(_file, Old);
        var keys = new HandleKeys(
            [], await SecretFile.LoadAsync(_file, HandleOptionsRules.FaultOf, time, default));
        keys.IsBearer($"Bearer {New}").ShouldBeFalse();

        await File.WriteAllTextAsync(_file, $"{New}\n{Old}\n");
        time.Advance(TimeSpan.FromSeconds(11));
        await keys.RenewAsync(NullLogger.Instance, default);

        (keys.IsBearer($"Bearer {Old}"), keys.IsBearer($"Bearer {New}")).ShouldBe((true, true));
        Takes(new HandleKeys(New), keys).ShouldBeTrue();
    }

    [Theory]
    [InlineData("localhost:1", 200)]
    [InlineData("pages.example", 403)]
    public async Task Without_a_key_only_requests_that_name_this_machine_are_answered(string host, int status)
    {
        await using HandleWorld world = await HandleWorld.StartAsync(options => options with { Key = null });
        string path = await world.StoreAsync([1]);

        (await world.SendAsync("GET", path, null, ("Host", host), ("Authorization", ""))).Status.ShouldBe(status);
        (await world.SendAsync("GET", "/healthCheck", null, ("Host", host))).Status.ShouldBe(200);
    }

    private static bool Takes(HandleKeys keys, HandleKeys signer)
    {
        var id = new BlobId(new DataCenterId(1), 7, 1, new PartitionId(0), BlobKind.Simple, Guid.Empty);
        var chunk = new SignedChunk(id, 1, DateTimeOffset.UnixEpoch, "session");
        bool isUrl = keys.IsSignatureOfUrl(signer.SignUrl("GET", "/x", Fields), "GET", "/x", Fields);
        bool isChunk = SignedChunk.TryVerify(chunk.Sign(signer), keys) is not null;
        isUrl.ShouldBe(isChunk);
        return isUrl;
    }
}
