namespace Ambry.Metadata;

/// <summary>Changes a setting by compare-and-swap. Stateless.</summary>
public static class SettingUpdates
{
    private const int AttemptsMax = 16;

    /// <summary>Writes nothing if the value stays. Returns PreconditionFailed if others always came first.</summary>
    /// <param name="change">Runs again if another change comes first. Null stands for an absent setting.</param>
    /// <exception cref="IOException">The setting cannot be read.</exception>
    public static async ValueTask<MetadataError> UpdateAsync(
        this ISystemSettings settings, string name, Func<Setting?, ValueTask<byte[]?>> change, CancellationToken token)
    {
        var error = MetadataError.PreconditionFailed;
        for (int attempt = 0; attempt < AttemptsMax && error == MetadataError.PreconditionFailed; attempt++)
        {
            Setting? stored = await settings.FindAsync(name, token);
            byte[]? next = await change(stored);
            if (next is null ? stored is null : stored is not null && stored.Value.Span.SequenceEqual(next))
            {
                return MetadataError.None;
            }

            SettingResult result = next is null
                ? await settings.DeleteAsync(name, stored!.Version, token)
                : await settings.PutAsync(name, next, stored?.Version ?? 0, token);
            error = result.Error;
        }

        return error;
    }

    /// <summary>The same for a change that does not wait.</summary>
    public static ValueTask<MetadataError> UpdateAsync(
        this ISystemSettings settings, string name, Func<Setting?, byte[]?> change, CancellationToken token) =>
        settings.UpdateAsync(name, stored => ValueTask.FromResult(change(stored)), token);
}
