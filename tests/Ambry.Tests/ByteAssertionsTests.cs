using Shouldly;
using Xunit;

namespace Ambry.Tests;

public sealed class ByteAssertionsTests
{
    [Theory]
    [InlineData(new byte[] { 1, 2 }, new byte[] { 1, 3 })]
    [InlineData(new byte[] { 1, 2 }, new byte[] { 1 })]
    [InlineData(new byte[0], null)]
    [InlineData(null, new byte[0])]
    public void Different_arrays_fail(byte[]? actual, byte[]? expected) =>
        Assert.Throws<ShouldAssertException>(() => actual.ShouldBe(expected));
}
