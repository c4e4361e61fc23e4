using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Ambry.Metadata;

namespace Ambry.Objects.Passes;

/// <summary>
/// The system setting with the state of a pass, and its codec. Every change is a compare-and-swap. The methods throw
/// <see cref="IOException"/> if the system shard is unavailable. Thread safe.
/// </summary>
/// <param name="open">Returns the state to go on from. It receives null if the setting is absent or unreadable.</param>
public sealed class PassSetting<T>(ISystemSettings settings, string name, JsonTypeInfo<T> json, Func<T?, T> open)
    where T : class
{
    public T Decode(Setting? stored) => open(WorkJson.TryRead(stored?.Value, json));

    public async ValueTask<T> ReadAsync(CancellationToken token) => Decode(await settings.FindAsync(name, token));

    /// <summary>For a change without the lease, such as a request for a pass. Returns the new state.</summary>
    public ValueTask<T> ChangeAsync(Func<T, T> change, CancellationToken token) =>
        ChangeAsync(change, lease: null, token);

    internal byte[] Encode(T state) => JsonSerializer.SerializeToUtf8Bytes(state, json);

    /// <summary>Confirms the lease after the read, so that the next holder's fence makes the swap fail.</summary>
    internal async ValueTask<T> ChangeAsync(Func<T, T> change, WorkLease? lease, CancellationToken token)
    {
        T next = null!;
        Require(await settings.UpdateAsync(
            name,
            async stored =>
            {
                await (lease?.ConfirmAsync(token) ?? ValueTask.CompletedTask);
                return Encode(next = change(Decode(stored)));
            },
            token));
        return next;
    }

    /// <summary>Gives the setting a new version, so that no write of a former holder can follow.</summary>
    internal async ValueTask<T> FenceAsync(CancellationToken token)
    {
        Setting? stored = await settings.FindAsync(name, token);
        var value = stored?.Value ?? Encode(Decode(null));
        var error = (await settings.PutAsync(name, value, stored?.Version ?? 0, token)).Error;

        // Another write has given it a new version already.
        Require(error == MetadataError.PreconditionFailed ? MetadataError.None : error);
        return error == MetadataError.None ? Decode(stored) : await ReadAsync(token);
    }

    private void Require(MetadataError error)
    {
        if (error != MetadataError.None)
        {
            throw new IOException($"The state in {name} cannot be stored: {error}.");
        }
    }
}
