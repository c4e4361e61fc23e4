using System.Text;
using Ambry.Admin.Api;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Disks;

/// <summary>What the tests of volumes do with a server: numbered objects in one bucket, and the status.</summary>
internal static class VolumeStore
{
    public static async Task PutAsync(this AmbryProcess ambry, IEnumerable<int> numbers, int bytes = 20_000)
    {
        var client = new SignedClient(ambry);
        await client.SendAsync("PUT", "/volume");
        foreach (int number in numbers)
        {
            (await client.SendAsync("PUT", $"/volume/{number}", body: Content(number, bytes))).Status
                .ShouldBe(200, ambry.Output.ToString());
        }
    }

    public static async Task DeleteAsync(this AmbryProcess ambry, IEnumerable<int> numbers)
    {
        var client = new SignedClient(ambry);
        foreach (int number in numbers)
        {
            (await client.SendAsync("DELETE", $"/volume/{number}")).Status.ShouldBe(204, ambry.Output.ToString());
        }
    }

    public static async Task ShouldHaveAsync(this AmbryProcess ambry, IEnumerable<int> numbers, int bytes = 20_000)
    {
        var client = new SignedClient(ambry);
        foreach (int number in numbers)
        {
            RawResponse read = await client.SendAsync("GET", $"/volume/{number}");
            read.Body.AsSpan().SequenceEqual(Content(number, bytes)).ShouldBeTrue($"{number}: {read.Status}");
        }
    }

    public static async Task<string> ControlAsync(this AmbryProcess ambry, params string[] words)
    {
        string[] token = ambry.Variables.TryGetValue("AMBRY_ADMIN_TOKEN", out string? own) ? ["--token", own] : [];
        return (await Programs.ControlAsync([.. words, "--admin", $"127.0.0.1:{ambry.AdminPort}", .. token])).Output;
    }

    public static async Task<StatusSummary> UntilStatusAsync(this AmbryProcess ambry, Func<StatusSummary, bool> holds)
    {
        (StatusSummary? status, string text) = (null, "");
        try
        {
            await Poll.UntilAsync(
                async () =>
                {
                    text = await ambry.ControlAsync("status", "--json");
                    status = AdminJson.TryRead(Encoding.UTF8.GetBytes(text), typeof(StatusSummary)) as StatusSummary;
                    return status is not null && holds(status);
                },
                Poll.Limit,
                "the status");
            return status!;
        }
        catch (Exception late)
        {
            throw new TimeoutException($"{text}\n{ambry.Output}", late);
        }
    }

    public static bool HasNote(this StatusSummary status, string words) =>
        status.Unchecked.Any(note => note.Contains(words, StringComparison.Ordinal));

    private static byte[] Content(int seed, int length)
    {
        byte[] bytes = new byte[length];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }
}
