namespace Ambry.Bench.S3;

/// <summary>Requests that move little or nothing: HEAD, DELETE, and a mixture as in everyday use.</summary>
internal sealed class NamesCase : IS3Case
{
    private const int SmallBytes = 4 << 10;

    // Each key is deleted once, so this must exceed one second's deletes.
    private const int DeletedASecond = 10_000;

    public string Name => "names";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        await using var node = await context.StartAsync(Name, token);
        var ambry = context.Measured(node);

        // wrk waits for the body that a HEAD response declares, so use empty objects.
        var heads = Names.Ask("HEAD", "empty", 1000);
        await Filling.PutAsync(node.Target, heads.Select(ask => ask.Path), [], token);
        foreach (int connections in (int[])[1, 32, 256])
        {
            await S3Loads.RunAsync(context, new LoadShape("HEAD", connections), heads, token, ambry);
        }

        await MixAsync(context, node.Target, ambry, token);

        // Only one round, because it deletes its objects.
        int count = Math.Min(context.Keys, (int)(DeletedASecond * context.Length.TotalSeconds));
        var deletes = Names.Ask("DELETE", "gone", count);
        await Filling.PutAsync(node.Target, deletes.Select(ask => ask.Path), [], token);
        await S3Loads.RunAsync(context with { Rounds = 1 }, new LoadShape("DELETE", 32), deletes, token, ambry);
    }

    /// <summary>45% GET, 15% PUT, 30% HEAD and 10% DELETE; deletes target earlier puts.</summary>
    private static async Task MixAsync(S3Context context, S3Target target, Subject ambry, CancellationToken token)
    {
        var gets = Names.Ask("GET", "read", 1000);
        await Filling.PutAsync(target, gets.Select(ask => ask.Path), S3Loads.Content(SmallBytes), token);
        var random = new Random(1);
        var mix = new List<Ask>();
        for (int number = 0; number < 20_000; number++)
        {
            mix.Add(random.Next(100) switch
            {
                < 45 => gets[random.Next(gets.Count)],
                < 60 => new Ask("PUT", Names.Of("mixed", number)),
                < 90 => new Ask("HEAD", Names.Of("empty", random.Next(1000))),
                _ => new Ask("DELETE", Names.Of("mixed", Math.Max(0, number - 1000))),
            });
        }

        await S3Loads.RunAsync(
            context, new LoadShape("45 GET, 15 PUT, 30 HEAD, 10 DELETE", 32, SmallBytes), mix, token, ambry);
    }
}
