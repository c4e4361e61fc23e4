using System.Text;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Feed;

/// <summary>Two running stores, which the tests of the feed's consumers share.</summary>
public sealed class FeedStores : IAsyncLifetime
{
    public InProcessFixture Here { get; } = new();

    public InProcessFixture There { get; } = new();

    public static Task<string> ControlAsync(AmbryFixture store, int exit, params string[] words) => Programs
        .ControlAsync([.. words, "--admin", new Uri(store.Ambry.AdminEndpoint).Authority]).ShouldExitAsync(exit);

    public static Task<RawResponse> PutDocumentAsync(AmbryFixture store, string path, string selector, string xml) =>
        new SignedClient(store.Ambry).SendAsync("PUT", $"/{path}", [(selector, "")], body: Encoding.UTF8.GetBytes(xml));

    public Task InitializeAsync() => Task.WhenAll(Here.InitializeAsync(), There.InitializeAsync());

    public Task DisposeAsync() => Task.WhenAll(Here.DisposeAsync(), There.DisposeAsync());
}
