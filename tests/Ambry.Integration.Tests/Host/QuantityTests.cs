using Ambry.Configuration;

namespace Ambry.Integration.Tests.Host;

public sealed class QuantityTests
{
    [Theory]
    [InlineData("0", 0)]
    [InlineData("4096", 4096)]
    [InlineData("12B", 12)]
    [InlineData("3KiB", 3 << 10)]
    [InlineData("128MiB", 128 << 20)]
    [InlineData("64m", 64 << 20)]
    [InlineData("1G", 1L << 30)]
    [InlineData("64 MiB", 64 << 20)]
    [InlineData("64MB", 64 << 20)]
    [InlineData("2 tb", 2L << 40)]
    public void Bytes_are_digits_and_a_power_of_1024(string text, long expected)
    {
        Quantity.TryParseBytes(text, out long bytes).ShouldBeTrue();
        bytes.ShouldBe(expected);
    }

    [Theory]
    [InlineData("0s", 0)]
    [InlineData("90s", 90)]
    [InlineData("5m", 300)]
    [InlineData("12h", 43_200)]
    [InlineData("7d", 604_800)]
    public void A_duration_is_digits_and_a_unit(string text, long seconds)
    {
        Quantity.TryParseDuration(text, out TimeSpan duration).ShouldBeTrue();
        duration.ShouldBe(TimeSpan.FromSeconds(seconds));
    }

    [Theory]
    [InlineData(0, "0")]
    [InlineData(1023, "1023")]
    [InlineData(3 << 10, "3KiB")]
    [InlineData(128 << 20, "128MiB")]
    [InlineData((1L << 30) + 1, "1073741825")]
    public void Bytes_are_said_as_they_are_read(long bytes, string text) => Quantity.Format(bytes).ShouldBe(text);

    [Theory]
    [InlineData(0, "0s")]
    [InlineData(90, "90s")]
    [InlineData(300, "5m")]
    [InlineData(604_800, "7d")]
    public void A_duration_is_said_as_it_is_read(long seconds, string text) =>
        Quantity.Format(TimeSpan.FromSeconds(seconds)).ShouldBe(text);

    [Theory]
    [InlineData("")]
    [InlineData("MiB")]
    [InlineData("-1")]
    [InlineData("1.5G")]
    [InlineData("1 M iB")]
    [InlineData("1PB")]
    [InlineData("99999999999GiB")]
    [InlineData("7")]
    [InlineData("d")]
    [InlineData("-7d")]
    [InlineData("1w")]
    [InlineData("999999999999d")]
    public void Anything_else_is_neither(string text)
    {
        Quantity.TryParseDuration(text, out _).ShouldBeFalse();
        if (text != "7")
        {
            Quantity.TryParseBytes(text, out _).ShouldBeFalse();
        }
    }
}
