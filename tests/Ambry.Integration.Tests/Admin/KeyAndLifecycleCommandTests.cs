using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Admin;

/// <summary>`ambryctl kms` and `ambryctl lifecycle` against a running store.</summary>
public sealed class KeyAndLifecycleCommandTests(AmbryFixture fixture) : SharedStoreTest(fixture)
{
    [Fact]
    public async Task A_master_key_is_created_rotated_exported_and_scheduled_for_deletion()
    {
        (await ControlAsync($"kms create {Bucket}", 0)).ShouldBe($"{Bucket} created\n");
        (await ControlAsync($"kms create {Bucket}", 1)).ShouldContain("409");
        (await ControlAsync($"kms rotate alias/{Bucket}", 0)).ShouldBe($"{Bucket} rotated\n");
        (await ControlAsync("kms list", 0)).ShouldMatch($"{Bucket} +enabled +2 ");

        string file = Path.GetTempFileName();
        try
        {
            (await ControlAsync($"kms import {file}", 1)).ShouldContain("not the output of 'ambryctl kms export'");
            await File.WriteAllTextAsync(file, await ControlAsync("kms export", 0), System.Text.Encoding.Unicode);
            (await ControlAsync($"kms import {file}", 0)).ShouldStartWith("keys imported: ");
        }
        finally
        {
            File.Delete(file);
        }

        (await ControlAsync($"kms schedule-deletion {Bucket} --days 7", 0)).ShouldContain("will be deleted after");
        (await ControlAsync($"kms cancel-deletion {Bucket}", 0)).ShouldBe($"{Bucket} stays, disabled\n");
    }

    [Theory]
    [InlineData("report", 0, "no pass has run")]
    [InlineData("dry-run --days 3 --disabled --detach", 0, "runs")]
    [InlineData("dry-run --days 36501", 1, "days must be a number from 0 to 36500")]
    public async Task A_lifecycle_verb_reaches_its_bucket(string words, int exit, string expected) =>
        (await ControlAsync($"lifecycle {words} --bucket {Bucket}", exit)).ShouldContain(expected);

    private Task<string> ControlAsync(string line, int exit) => Programs
        .ControlAsync([.. line.Split(' '), "--admin", new Uri(Fixture.Ambry.AdminEndpoint).Authority])
        .ShouldExitAsync(exit);
}
