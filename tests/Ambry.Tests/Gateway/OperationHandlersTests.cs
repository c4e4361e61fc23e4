using Ambry.Gateway;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Undo;
using Ambry.S3.Operations;
using Ambry.Tests.S3.Auth;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class OperationHandlersTests
{
    [Fact]
    public void What_the_table_calls_implemented_is_handled_and_nothing_else()
    {
        var options = new GatewayOptions();
        var world = new GatewayStore(TimeProvider.System);
        var (store, blocks) = (world.Objects, new AccountBlocks(world.Objects, TimeProvider.System));
        var generations = new AclGenerations(new AuthWorld());
        var buckets = new BucketAccessCache(store, blocks, generations, NullLogger.Instance, options.AccessCacheBytes);
        var rules = new ObjectRules(store, blocks, buckets, options, TimeProvider.System);
        var handlers = new OperationHandlers(
            store, blocks, rules, new(_ => new(true), buckets, TimeProvider.System), options, TimeProvider.System);
        var implemented = S3OperationTable.All
            .Where(row => row.State == S3OperationState.Implemented)
            .Select(row => row.Kind)
            .Distinct();
        handlers.Kinds.Concat(UndoHandler.Kinds).Order().ShouldBe(implemented.Order());
    }
}
