using Ambry.Access.Records;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Feed;

public sealed class HandleFeedTests
{
    private const string Key = "handle-tests-key-of-more-than-32-bytes";

    [Fact]
    public async Task The_put_and_the_delete_of_a_blob_are_in_the_feed_and_survive_a_kill()
    {
        await using var ambry = new AmbryProcess { Variables = { ["AMBRY_HANDLE_KEY"] = Key } };
        string[] handles = ["--handle-listen", $"127.0.0.1:{FreePorts.Next()}"];
        string[] admin = ["--admin", new Uri(ambry.AdminEndpoint).Authority];
        await ambry.StartAsync(handles);
        await Programs.ControlAsync(["feed", "enable", .. admin]).ShouldExitAsync(0);
        using var http = new HttpClient { BaseAddress = new Uri($"http://{handles[1]}") };
        http.DefaultRequestHeaders.Authorization = new("Bearer", Key);
        http.DefaultRequestHeaders.Add("x-ambry-service-id", "tests");
        http.DefaultRequestHeaders.Add("x-ambry-content-type", "text/plain");

        using var put = await http.PostAsync("/", new ByteArrayContent([1, 2, 3]));
        string id = put.EnsureSuccessStatusCode().Headers.Location!.OriginalString.TrimStart('/');
        (await http.DeleteAsync($"/{id}")).EnsureSuccessStatusCode();
        await Poll.UntilAsync(
            async () => (await ReadAsync()).Length == 2, TimeSpan.FromMinutes(1), "the changes are not recorded");
        await ambry.KillAsync();
        await ambry.StartAsync(handles);

        (await ReadAsync()).ShouldBe([$"put {id} 3", $"delete {id} "]);

        async Task<string[]> ReadAsync() =>
        [
            .. (await Programs.ControlAsync(["feed", "tail", "--cursor", "oldest", "--no-follow", "--json", .. admin])
                .ShouldExitAsync(0)).Split('\n').Select(ChangeRecord.TryParse).Where(line => line?.Kind == "blob")
                .Select(line => $"{line!.Cause} {line.Key} {line.Size}").Distinct(),
        ];
    }
}
