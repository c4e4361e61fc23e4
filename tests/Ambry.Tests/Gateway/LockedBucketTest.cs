using Ambry.Metadata;
using Ambry.S3.Locks;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>A gateway over the real state machine, with object lock in /bucket.</summary>
public abstract class LockedBucketTest : IAsyncLifetime
{
    private protected const string Until = "2026-12-01T00:00:00.123Z";

    private protected static readonly (string, string) Bypass = ("x-amz-bypass-governance-retention", "true");

    private protected InMemoryMetadataStore Shards { get; } = InMemoryMetadataStore.Create(new MetadataOptions());

    private protected GatewayWorld World { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        World = await GatewayWorld.StartAsync(shards: Shards);
        await CreateLockedAsync("/bucket");
    }

    public async Task DisposeAsync()
    {
        await World.DisposeAsync();
        await Shards.DisposeAsync();
    }

    /// <param name="kind">A retention mode, or ON for a legal hold.</param>
    private protected static (string, string)[] Lock(string kind) => kind == "ON"
        ? [(LockValues.LegalHoldHeader, kind)]
        : [(LockValues.ModeHeader, kind), (LockValues.UntilHeader, Until)];

    private protected static string LockOf(Answer read) =>
        $"{read[LockValues.ModeHeader]} {read[LockValues.UntilHeader]} {read[LockValues.LegalHoldHeader]}".Trim();

    private protected async Task CreateLockedAsync(string path) =>
        (await World.SendAsync("PUT", path, headers: [("x-amz-bucket-object-lock-enabled", "true")])).Status
            .ShouldBe(200);

    private protected async Task<string> PutAsync(string path, params (string, string)[] headers) =>
        (await World.PutAsync(path, "content", headers))["x-amz-version-id"].ShouldNotBeNull();

    /// <summary>Starts an upload with one part.</summary>
    private protected async Task<(string Id, string Document)> UploadAsync(string path, params (string, string)[] head)
    {
        var id = (await World.SendAsync("POST", path, [("uploads", "")], head)).Value("UploadId")!;
        var part = await World.SendAsync("PUT", path, [("partNumber", "1"), ("uploadId", id)], body: [1]);
        var parts = $"<Part><PartNumber>1</PartNumber><ETag>{part["ETag"]}</ETag></Part>";
        return (id, $"<CompleteMultipartUpload>{parts}</CompleteMultipartUpload>");
    }
}
