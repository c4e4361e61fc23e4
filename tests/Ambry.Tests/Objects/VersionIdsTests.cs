using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Tests.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class VersionIdsTests
{
    private readonly MetadataSamples _samples = new(seed: 44);

    [Theory]
    [InlineData(1UL)]
    [InlineData(0x0102030405060708UL)]
    [InlineData(ulong.MaxValue)]
    public void An_id_names_its_version_and_no_other_one_of_the_same_number(ulong number)
    {
        var version = _samples.Version() with { IsNull = false, Number = number };

        string text = VersionIds.Format(version, VersioningMode.Enabled).ShouldNotBeNull();

        text.Length.ShouldBe(32);
        text.ShouldAllBe(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-' || letter == '_');
        VersionIds.TryParse(text, out var name).ShouldBeTrue();
        name.Version.ShouldBe(VersionRef.Of(version));
        name.Names(version).ShouldBeTrue();
        name.Names(_samples.Version() with { IsNull = false, Number = number }).ShouldBeFalse();
    }

    [Fact]
    public void The_null_version_has_an_id_once_its_bucket_had_versioning()
    {
        var version = _samples.Version();

        VersionIds.Format(version, VersioningMode.Off).ShouldBeNull();
        VersionIds.Format(version, VersioningMode.Enabled).ShouldBe("null");
        VersionIds.Format(version, VersioningMode.Suspended).ShouldBe("null");
        VersionIds.TryParse("null", out var name).ShouldBeTrue();
        name.Version.ShouldBe(VersionRef.Null);
        name.Names(version).ShouldBeTrue();
    }

    [Theory]
    [InlineData("")]
    [InlineData("Null")]
    [InlineData("1")]
    [InlineData("AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA")]
    [InlineData("AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA")]
    [InlineData("AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=")]
    [InlineData("AAAAAAAAAAAAAAAA AAAAAAAAAAAAAAA")]
    [InlineData("AAAAAAAAAAAAAAAA+AAAAAAAAAAAAAAA")]
    public void Another_text_is_no_id(string text) => VersionIds.TryParse(text, out _).ShouldBeFalse();
}
