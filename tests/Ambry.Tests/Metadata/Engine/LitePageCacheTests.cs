using Ambry.Metadata.Storage.Engine;
using LiteDB;
using LiteDB.Engine;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Engine;

public sealed class LitePageCacheTests
{
    [Fact]
    public void The_cache_stays_below_five_megabytes_while_twenty_are_read()
    {
        using var engine = new LiteEngine(new EngineSettings { DataStream = new MemoryStream() });
        LitePageCache.TryShrink(engine).ShouldBeTrue();

        for (int id = 1; id <= 200; id++)
        {
            engine.Insert("leaf", [new BsonDocument { ["_id"] = id, ["p"] = new byte[100_000] }], BsonAutoId.Int32);
            engine.Checkpoint();
        }

        for (int id = 1; id <= 200; id++)
        {
            using IBsonDataReader leaf = engine.Query("leaf", new Query { Where = { Query.EQ("_id", id) } });
            leaf.Read().ShouldBeTrue();
        }

        using IBsonDataReader status = engine.Query("$database", new Query());
        status.Read().ShouldBeTrue();
        (status.Current["cache"]["extendPages"].AsInt32 * PageFile.PageBytes).ShouldBeInRange(1, 5_000_000);
    }
}
