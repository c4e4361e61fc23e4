using Ambry.Backup.Format;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Backup;

public sealed class BackupKeyTests
{
    /// <summary>The example of c2sp.org/age.</summary>
    private const string Identity = "AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX";

    private const string Recipient = "age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj";

    [Theory]
    [InlineData(Identity)]
    [InlineData($"\uFEFF{Identity}\r\n")]
    [InlineData($"\uFEFF# created: today\r\n# public key: {Recipient}\r\n{Identity}\r\n\r\n")]
    [InlineData($"\n  \t{Identity}\u00a0 \r# after\r{Identity}")]
    [InlineData("age-secret-key-1gfpyysjzgfpyysjzgfpyysjzgfpyysjzgfpyysjzgfpyysjzgfpq4egaex")]
    public void A_key_file_is_read_as_people_save_it(string text)
    {
        BackupKey.TryParse(text, out BackupKey? key, out _).ShouldBeTrue();

        key!.Identity.ShouldBe(Identity);
        Ambry.Backup.Format.Age.Bech32.Encode("age", key.Recipient).ShouldBe(Recipient);
    }

    [Theory]
    [InlineData("# only a comment\n", "holds no key")]
    [InlineData(Recipient, "public key")]
    [InlineData("AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEY", "mistyped")]
    [InlineData("AGE-SECRET-KEY-1GFPYYSJZ", "mistyped")]
    [InlineData($"{Identity}\nAGE-SECRET-KEY-1OTHER", "one line")]
    [InlineData("hunter2", "one line")]
    public void Other_text_is_refused_without_being_quoted(string text, string reason)
    {
        BackupKey.TryParse(text, out _, out string? problem).ShouldBeFalse();

        problem!.ShouldContain(reason);
        problem!.ShouldNotContain("GFPY");
    }
}
