using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Router;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class ObjectErrorMapTests
{
    [Fact]
    public void Every_outcome_of_the_mapping_has_its_line()
    {
        foreach (var error in Enum.GetValues<MetadataError>())
        {
            // The two enumerations use one vocabulary, but for what does not count above the mapping: why there is no
            // room, why a shard does not answer.
            var expected = error switch
            {
                MetadataError.Full => ObjectError.InsufficientCapacity,
                MetadataError.NoLeader => ObjectError.Unavailable,
                MetadataError.Shared => ObjectError.Conflict,
                MetadataError.ShareExceeded => ObjectError.Busy,
                _ => Enum.Parse<ObjectError>(error.ToString()),
            };
            ObjectErrorMap.From(error).ShouldBe(expected);
        }

        ObjectErrorMap.From((MetadataError)999).ShouldBe(ObjectError.Internal);
    }

    [Fact]
    public void Every_outcome_of_the_router_has_its_line()
    {
        var expected = new Dictionary<RouterError, ObjectError>
        {
            [RouterError.None] = ObjectError.None,
            [RouterError.NotFound] = ObjectError.Corrupt,
            [RouterError.Unavailable] = ObjectError.Unavailable,
            [RouterError.InsufficientCapacity] = ObjectError.InsufficientCapacity,
            [RouterError.Busy] = ObjectError.Busy,
            [RouterError.Corrupt] = ObjectError.Corrupt,
            [RouterError.BadRequest] = ObjectError.Internal,
            [RouterError.NotAllowed] = ObjectError.Internal,
            [RouterError.NotDeleted] = ObjectError.Internal,
            [RouterError.Internal] = ObjectError.Internal,
        };

        foreach (var error in Enum.GetValues<RouterError>())
        {
            ObjectErrorMap.From(error).ShouldBe(expected[error], error.ToString());
        }

        ObjectErrorMap.From((RouterError)999).ShouldBe(ObjectError.Internal);
    }
}
