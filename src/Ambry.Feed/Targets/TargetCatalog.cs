using System.Text.Json;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Network;

namespace Ambry.Feed.Targets;

/// <summary>
/// Keeps the targets in the system settings, and their values as outbound secrets. A target of this process's variables
/// hides a stored one of its name. Every fault is an IOException. Thread safe.
/// </summary>
internal sealed class TargetCatalog(
    ISystemSettings settings, OutboundSecrets secrets, IReadOnlyList<TargetDefinition> own)
{
    public OutboundNetwork Network { get; init; } = OutboundNetwork.Direct;

    /// <summary>Keeps the settings of the targets that `mc admin config` has turned off. Nothing runs them.</summary>
    public TargetCatalog Disabled => new(settings, secrets, []) { Prefix = "disabled-target/" };

    private string Prefix { get; init; } = "target/";

    public async Task<TargetDefinition?> FindAsync(string name, CancellationToken token) =>
        own.FirstOrDefault(target => target.Name == name)
        ?? (await settings.FindAsync(Prefix + name, token) is { } stored ? Parse(stored) : null);

    public async Task<IReadOnlyList<TargetDefinition>> ListAsync(CancellationToken token) =>
        [.. own.Concat((await settings.ListAsync(Prefix, token)).Select(Parse)).DistinctBy(target => target.Name)];

    public async Task<TargetSettings> OpenAsync(TargetDefinition target, CancellationToken token) =>
        new(target.Variables?.Values ?? JsonSerializer.Deserialize<Dictionary<string, string>>(
            await secrets.FindAsync(SecretOf(target), token) ?? throw new IOException("the target was changed"))!)
        {
            IsOfMinio = target.IsOfMinio,
            Network = Network,
        };

    /// <summary>Each revision has its own secret, so an interruption never mixes old and new settings.</summary>
    public async Task PutAsync(TargetDefinition target, TargetSettings values, CancellationToken token)
    {
        Setting? former = await settings.FindAsync(Prefix + target.Name, token);
        await secrets.PutAsync(SecretOf(target), JsonSerializer.Serialize(values.Values), token);
        var error = (await settings.PutAsync(
            Prefix + target.Name, JsonSerializer.SerializeToUtf8Bytes(target), former?.Version ?? 0, token)).Error;
        if (error == MetadataError.None ? former is not null : error == MetadataError.PreconditionFailed)
        {
            await secrets.DeleteAsync(SecretOf(error == MetadataError.None ? Parse(former!) : target), token);
        }

        Require(error);
    }

    public async Task RemoveAsync(string name, CancellationToken token)
    {
        if (await settings.FindAsync(Prefix + name, token) is { } stored)
        {
            await secrets.DeleteAsync(SecretOf(Parse(stored)), token);
            Require((await settings.DeleteAsync(stored.Name, stored.Version, token)).Error);
        }
    }

    private string SecretOf(TargetDefinition target) => $"{Prefix}{target.Name}/{target.Revision:n}";

    private static TargetDefinition Parse(Setting setting) =>
        JsonSerializer.Deserialize<TargetDefinition>(setting.Value.Span)!;

    private static void Require(MetadataError error)
    {
        if (error != MetadataError.None)
        {
            throw new IOException($"the target cannot be changed now: {error}");
        }
    }
}
