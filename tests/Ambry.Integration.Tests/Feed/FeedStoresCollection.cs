namespace Ambry.Integration.Tests.Feed;

[CollectionDefinition(nameof(FeedStores))]
public sealed class FeedStoresCollection : ICollectionFixture<FeedStores>;
