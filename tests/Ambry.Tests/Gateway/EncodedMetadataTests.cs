using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>RFC 2047 in the values of user metadata.</summary>
public sealed class EncodedMetadataTests : GatewayTest
{
    private const string Name = "x-amz-meta-a";
    private const string Green = "=?UTF-8?B?Z3LDvG4=?=";

    [Fact]
    public async Task Encoded_words_are_decoded_before_they_are_stored()
    {
        (string Sent, string Due)[] cases =
        [
            ("=?UTF-8?B?YWJj?=", "abc"),
            ("=?utf-8?q?a_b=3Fc?=", "a b?c"),
            ("x =?US-ASCII?Q?a?=  =?UTF-8?B?Yg==?= y", "x ab y"),
            ("=?UTF-8?Q?gr=C3=BCn?=", Green),
            ("=?ISO-8859-1?Q?gr=FCn?=", Green),
            (Green, Green),
        ];
        foreach (var (sent, due) in cases)
        {
            (await StoreAsync(sent)).ShouldBe(due);
        }
    }

    [Fact]
    public async Task A_value_stays_as_sent_if_it_is_malformed_or_a_header_cannot_carry_its_text()
    {
        foreach (var sent in (string[])
            [
                "a=?b", "=?UTF-8?B?*?=", "=?UTF-8?X?YWJj?=", "=?KOI8-R?Q?a?=", "=?UTF-8?Q?=FF?=", "=?UTF-8?Q?=F?=",
                "=?US-ASCII?Q?=FC?=", "=?UTF-8?Q?a=0D=0Ab:_c?=", "=?UTF-8?Q?_a?=",
            ])
        {
            (await StoreAsync(sent)).ShouldBe(sent);
        }
    }

    [Fact]
    public async Task Metadata_at_the_limit_can_be_written_back_as_it_was_read()
    {
        var read = await StoreAsync(new string('\u00fc', (World.Options.UserMetadataBytesMax - 1) / 2));

        (await StoreAsync(read!)).ShouldBe(read);
    }

    private async Task<string?> StoreAsync(string value)
    {
        (await World.PutAsync("/bucket/key", "", (Name, value))).Status.ShouldBe(200);
        return (await World.HeadAsync("/bucket/key"))[Name];
    }
}
