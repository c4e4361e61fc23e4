using Ambry.Metadata;
using Ambry.Testing.Metadata;
using Ambry.Tests.Gateway.Authorization;
using Xunit;

namespace Ambry.Tests.Gateway.Minio;

/// <summary>Runs on real shards, whose listings cut large records.</summary>
public abstract class ExtensionTest : AccessTest, IAsyncLifetime
{
    private readonly InMemoryMetadataStore _shards = InMemoryMetadataStore.Create(new MetadataOptions());

    private protected override IMetadataStore Shards => _shards;

    async Task IAsyncLifetime.DisposeAsync()
    {
        await DisposeAsync();
        await _shards.DisposeAsync();
    }

    private protected async Task<string> ListKeysAsync() =>
        string.Join(' ', (await ExpectAsync("200", Owner, "GET /bucket?versions")).Values("Key"));

    private protected Task SetVersioningAsync(string expected = "200", string more = "") => ExpectAsync(
        expected,
        Owner,
        "PUT /bucket?versioning",
        $"<VersioningConfiguration><Status>Enabled</Status>{more}</VersioningConfiguration>");

    private protected async Task PutAllAsync(string keys)
    {
        foreach (string key in keys.Split(' '))
        {
            await ExpectAsync("200", Owner, $"PUT /bucket/{key}");
        }
    }
}
