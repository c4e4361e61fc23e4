using System.Globalization;
using Ambry.S3.Auth;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.S3.Auth;

public sealed class AmzDateTests
{
    private const string Format = "yyyyMMdd'T'HHmmss'Z'";

    [Fact]
    public void A_date_with_any_character_changed_parses_as_by_its_format_string()
    {
        const string Characters = "0123456789012345TZ +-:٣";
        var random = new Random(TestSeed.Value);
        string[] dates = ["20240229T235959Z", "00010101T000000Z", "99991231T120000Z", "20260430T060606Z"];
        for (int round = 0; round < 20_000; round++)
        {
            string text = dates[round % dates.Length];
            int at = random.Next(text.Length);
            text = text.Remove(at, round % 9 == 0 ? 0 : 1).Insert(at, $"{Characters[random.Next(Characters.Length)]}");
            bool isValid = DateTimeOffset.TryParseExact(
                text, Format, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var expected);

            (AmzDate.TryParseBasic(text, out var time), time).ShouldBe((isValid, expected), text);
        }
    }
}
