using Ambry.Import.Copying;
using Ambry.Import.Sources;
using Ambry.Metadata.Importing;

namespace Ambry.Import.Planning;

/// <summary>What the copy will do with the versions of one key, as far as it is known without their content.</summary>
internal sealed class KeyPlan(IReadOnlyList<SourceVersion> versions)
{
    public IReadOnlyList<SourceVersion> Versions => versions;

    public List<SourceVersion> Arrived { get; } = [];

    public List<SourceVersion> Pending { get; } = [];

    /// <summary>The versions that cannot move, each with the cause.</summary>
    public List<string> Refusals { get; } = [];

    /// <summary>Blocks for the versions on MinIO's drives.</summary>
    /// <param name="copier">Null if this store lacks the bucket.</param>
    public static async Task<KeyPlan> MakeAsync(
        SourceBucket bucket, KeyGroup<SourceVersion> group, KeyCopier? copier, CancellationToken token)
    {
        var plan = new KeyPlan(group.Versions);
        var state = new KeyState(group.Versions, copier is null ? [] : await copier.ListHereAsync(group.Key, token));
        plan.Arrived.AddRange(state.Source.Where(state.HasArrived));
        if (plan.Arrived.Count == state.Source.Count
            || (copier is not null && await copier.FindMarkAsync(group.Key, token) == KeyMark.Changed))
        {
            return plan;
        }

        if (CopyRules.FindRefusal(group.Key, group.Versions) is { } ofKey)
        {
            plan.Refusals.Add(ofKey);
            return plan;
        }

        bool canLock = bucket.HasLock || copier?.Pair.CanLock == true;
        foreach (SourceVersion version in state.Source.Where(version => !state.HasArrived(version)))
        {
            if (copier is not null && await copier.FindLocalChangeAsync(state, version, token) is not null)
            {
                continue;
            }

            if (CopyRules.FindRefusal(bucket, version, canLock) is { } cause)
            {
                plan.Refusals.Add($"{version}: {cause}");
            }
            else
            {
                plan.Pending.Add(version);
            }
        }

        return plan;
    }
}
