using Shouldly;

namespace Ambry.Tests;

/// <summary>
/// Shouldly boxes each byte of an array, which takes seconds for a few megabytes. The compiler prefers this overload,
/// because its namespace encloses every test. Shouldly still describes a difference.
/// </summary>
[ShouldlyMethods]
internal static class ByteAssertions
{
    public static void ShouldBe(this byte[]? actual, byte[]? expected, string? customMessage = null)
    {
        if (actual is null || expected is null || !actual.AsSpan().SequenceEqual(expected))
        {
            ShouldBeTestExtensions.ShouldBe(actual, expected, customMessage);
        }
    }
}
