namespace Ambry.Control.Canary;

/// <summary>
/// Runs rounds of all scenarios and collects what they find. Each scenario has a new bucket, which is removed after
/// it, so neither the model nor the stored data grows with the rounds. Not thread safe.
/// </summary>
internal sealed class CanaryRun(CanarySession session, CanaryBuckets buckets)
{
    /// <summary>The implemented operations that no scenario sends, with the reason. A test holds the list.</summary>
    public static readonly IReadOnlyDictionary<string, string> LeftOut = new Dictionary<string, string>
    {
        ["PutAccountPublicAccessBlock"] = "It changes a setting of the whole account.",
        ["DeleteAccountPublicAccessBlock"] = "It changes a setting of the whole account.",
        ["GetAccountPublicAccessBlock"] = "The model cannot know a setting of the whole account.",
        ["ListTagsForResource"] = "S3 Control needs the account's id, which the canary does not know.",
        ["TagResource"] = "S3 Control needs the account's id, which the canary does not know.",
        ["UntagResource"] = "S3 Control needs the account's id, which the canary does not know.",
        ["ListenNotification"] = "It reads the events of the account's other buckets.",
        ["PutBucketReplication"] = "It needs a target that an operator has defined.",
        ["ListDeletedObjects"] = "The model cannot know whether undo is on, or how long the disks let it keep objects.",
        ["RestoreDeletedObjects"] = "The model cannot know what undo still keeps.",
        ["EraseDeletedObjects"] = "The model cannot know what undo still keeps.",
    };

    /// <summary>The first difference of each scenario, in the round that found any.</summary>
    public List<Difference> Differences { get; } = [];

    /// <summary>Why the run could not go on; null if it could.</summary>
    public string? Obstacle { get; private set; }

    /// <summary>The number of rounds that ran to their end.</summary>
    public int Rounds { get; private set; }

    /// <summary>Returns whether the round ran to its end without a difference.</summary>
    public async Task<bool> RunRoundAsync(int seed)
    {
        (bool HasLock, Func<string, CanaryDice, Task> Run)[] scenarios =
        [
            (false, (bucket, dice) => new ObjectScenario(session, bucket, dice).RunAsync([null])),
            (false, (bucket, dice) => new ObjectScenario(session, bucket, dice).RunAsync("Enabled", "Suspended")),
            (false, (bucket, dice) => new SettingsScenario(session, buckets, bucket, dice).RunAsync()),
            (true, (bucket, dice) => new LockScenario(session, bucket, dice).RunAsync()),
        ];
        var seeds = new Random(seed);
        bool goesOn = await AttemptAsync(buckets.ListAsync);
        foreach (var (hasLock, run) in scenarios)
        {
            goesOn = goesOn
                && await AttemptAsync(async () => await run(await buckets.CreateAsync(hasLock), new(seeds.Next())));
        }

        Rounds += goesOn ? 1 : 0;
        return goesOn && Differences.Count == 0;
    }

    /// <summary>Runs the work and removes the owned buckets. Returns false if no more work may follow.</summary>
    public async Task<bool> AttemptAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (WrongAnswerException wrong)
        {
            Differences.Add(wrong.Difference);
        }
        catch (CannotRunException fault)
        {
            Obstacle = fault.Message;
        }
        catch (OperationCanceledException) when (session.Stop.IsCancellationRequested)
        {
            return false;
        }
        finally
        {
            if (await buckets.RemoveAllAsync() is { } reason)
            {
                Obstacle ??= $"A bucket could not be removed. {reason}";
            }
        }

        return Obstacle is null;
    }
}
