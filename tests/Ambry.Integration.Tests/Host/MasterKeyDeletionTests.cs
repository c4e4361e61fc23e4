using Ambry.Host.Dev;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Node;
using Ambry.Node.Credentials;
using Ambry.Testing.Metadata;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Host;

public sealed class MasterKeyDeletionTests
{
    [Fact]
    public async Task A_due_deletion_waits_until_the_site_may_expire()
    {
        var node = new NodeContext(
            DevDefaults.For(Path.GetTempPath(), _ => { }), Machine.Real, NullLoggerFactory.Instance, null);
        await using var store = InMemoryMetadataStore.Create(new MetadataOptions());
        var kms = new NodeKms(node, store, new SecretSeal(KeyRing.Parse(new('a', 64)), isAlone: true), vault: null);
        await kms.Administration.CreateAsync("old", null, default);
        await kms.Store.ChangeAsync("old", key => key! with { DeleteAt = DateTimeOffset.UnixEpoch }, default);
        bool mayExpire = false;

        Task<int> first = kms.RunOnceAsync(default).AsTask();
        kms.DeleteOnlyIf(_ => new(mayExpire));
        await first;
        (await kms.Store.FindAsync("old", default)).ShouldNotBeNull();

        mayExpire = true;
        await kms.RunOnceAsync(default);
        (await kms.Store.FindAsync("old", default)).ShouldBeNull();
    }
}
