using System.Security.Cryptography;
using Ambry.Gateway.InProcess;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Metadata.Importing;
using Ambry.Objects;
using Ambry.S3.Errors;

namespace Ambry.Import.Copying;

/// <summary>
/// Compares one key with its source by ids, order, sizes, ETags and times. It reads both sides again before it acts on
/// a difference, because the two listings are of different moments. Thread safe.
/// </summary>
/// <param name="switchedAt">When the bucket's fall-back began, if it has one.</param>
internal sealed class KeyComparer(ImportServices services, KeyCopier copier, DateTimeOffset switchedAt)
{
    /// <summary>Copies what is missing. A version that fails again gets its cause.</summary>
    public bool Repairs { get; init; }

    public bool Removes { get; init; }

    public bool ReadsContent { get; init; }

    private BucketPair Pair => copier.Pair;

    public async Task<KeyOutcome> CompareAsync(ObjectKey key, KeyState state, CancellationToken token)
    {
        var outcome = new KeyOutcome();
        if (!state.Source.All(state.HasArrived) || !state.IsInOrder || state.Extra.Any() || state.Expiry is not null)
        {
            var listed = await Pair.Source.ListKeyAsync(Pair.There, key, token);
            if (Repairs && listed.Count > 0)
            {
                outcome = await copier.CopyAsync(key, listed, new KeyWork(), token);
            }

            // A source that is being written may have changed once more.
            listed = outcome.Copied > 0 ? await Pair.Source.ListKeyAsync(Pair.There, key, token) : listed;
            state = new KeyState(listed, await copier.ListHereAsync(key, token));
            await JudgeAsync(key, state, outcome, token);
        }

        if (state.Cover is { } cover && state.Source[0].LastModified > cover.LastModified)
        {
            outcome.Problems.Add($"{state.Source[0]}: it is current at the source, and an earlier write here hides it");
        }

        foreach (SourceVersion version in ReadsContent ? state.Source.Where(state.HasArrived) : [])
        {
            if (!version.IsMarker && await FindContentFaultAsync(version, token) is { } fault)
            {
                outcome.Problems.Add($"{version}: {fault}");
            }
        }

        return outcome;
    }

    private async Task JudgeAsync(ObjectKey key, KeyState state, KeyOutcome outcome, CancellationToken token)
    {
        bool isChanged = await copier.FindMarkAsync(key, token) == KeyMark.Changed;
        bool isExplained = outcome.Missing.Count > 0;
        foreach (SourceVersion version in state.Source.Where(version => !state.HasArrived(version)))
        {
            string? fault = !isChanged && !state.IsOverwritten(version) ? (isExplained ? null : "it has not arrived")
                : Pair.Fallback == default ? "another object was written here under this key, and stays"
                : version.LastModified > switchedAt ? "it was written at the source after the switch, and changed here"
                : null;
            if (fault is not null)
            {
                outcome.Missing.Add($"{version}: {fault}");
            }
        }

        if (!state.IsInOrder)
        {
            outcome.Problems.Add($"{key}: its versions have another order here");
        }

        // The oldest goes first, so that no removed version becomes current in between.
        foreach (ObjectVersion version in state.Extra.Reverse())
        {
            try
            {
                // A version that did not arrive may be the only successor of this one.
                bool isRemoved = Removes && !isChanged && outcome.Missing.Count == 0;
                await (isRemoved ? copier.RemoveAsync(key, version, token) : Task.CompletedTask);
                outcome.Extra += isRemoved ? 0 : 1;
            }
            catch (SourceException fault)
            {
                outcome.Problems.Add($"{key} (version {VersionIds.Format(version)}) stays: {fault.Message}");
            }
        }
    }

    private async Task<string?> FindContentFaultAsync(SourceVersion version, CancellationToken token)
    {
        try
        {
            var request = new ReadRequest(Pair.Here.Name, $"{version.Key}") { VersionId = KeyState.IdOf(version) };
            await using OpenedObject here = await services.Gateway.InProcess.ReadAsync(services.Root, request, token);
            byte[] stored = await SHA256.HashDataAsync(here.Content, token);
            await using var there = await Pair.Source.OpenAsync(Pair.There, version, withContent: true, token);
            await using var content = new CheckedContent(
                there.Content, version.SizeBytes, [], _ => true, Pair.Throttle, services.Metrics);
            return (await SHA256.HashDataAsync(content, token)).SequenceEqual(stored) ? null : "its content differs";
        }
        catch (Exception fault) when (fault is S3Exception or SourceException { Fault: not SourceFault.Unavailable })
        {
            return $"its content cannot be compared: {fault.Message.TrimEnd('.')}";
        }
    }
}
