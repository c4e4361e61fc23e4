using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class WriteConditionTests
{
    [Theory]
    [InlineData(null, null, null, ObjectError.None)]
    [InlineData(null, null, "a", ObjectError.None)]
    [InlineData("a", null, "a", ObjectError.None)]
    [InlineData("*", null, "a", ObjectError.None)]
    [InlineData("a", null, "b", ObjectError.PreconditionFailed)]
    [InlineData("a", null, null, ObjectError.NoSuchKey)]
    [InlineData("*", null, null, ObjectError.NoSuchKey)]
    [InlineData(null, "*", null, ObjectError.None)]
    [InlineData(null, "a", null, ObjectError.None)]
    [InlineData(null, "*", "a", ObjectError.PreconditionFailed)]
    [InlineData(null, "a", "a", ObjectError.PreconditionFailed)]
    [InlineData(null, "a", "b", ObjectError.None)]
    [InlineData("b", "a", "b", ObjectError.None)]
    [InlineData("a", "a", "a", ObjectError.PreconditionFailed)]
    public void A_condition_is_compared_with_the_current_etag(
        string? match, string? noneMatch, string? current, ObjectError expected)
    {
        var decided = new WriteCondition(match, noneMatch).Check(Version(current));
        ObjectErrorMap.From(decided).ShouldBe(expected);
    }

    private static ObjectVersion? Version(string? etag) => etag is null ? null : new ObjectVersion
    {
        ReferenceId = Guid.Empty,
        Blob = new BlobReference(default(BlobId)),
        SizeBytes = 0,
        ETag = etag,
        LastModified = default,
        Owner = "",
    };
}
