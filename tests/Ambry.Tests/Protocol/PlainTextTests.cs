using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Ambry.Protocol;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Protocol;

/// <summary>What somebody else's text may do to a line, and to a shell.</summary>
public sealed class PlainTextTests
{
    [Theory]
    [InlineData("photos/2026/ä 名 🙂.jpg", "photos/2026/ä 名 🙂.jpg")]
    [InlineData("", "")]
    [InlineData(null, "")]
    [InlineData("a\nambryctl: every name has its blob", "a\\u000aambryctl: every name has its blob")]
    [InlineData("\u001b[31mred\u001b[0m", "\\u001b[31mred\\u001b[0m")]
    [InlineData("\r\t\0\u007f", "\\u000d\\u0009\\u0000\\u007f")]
    [InlineData("\u009b31m", "\\u009b31m")]
    [InlineData("gpj.\u202eexe", "gpj.\\u202eexe")]
    [InlineData("\u2066\u2069\u200f\u061c\u2028\u0085", "\\u2066\\u2069\\u200f\\u061c\\u2028\\u0085")]
    public void Nothing_but_text_reaches_a_line(string? text, string expected)
    {
        PlainText plain = text;
        plain.ToString().ShouldBe(expected);
        $"{plain}".ShouldBe(expected);
        PlainText again = plain.ToString();
        again.ToString().ShouldBe(expected, "a server and a tool may both make it plain");
    }

    [Fact]
    public void Lines_of_our_own_stay_and_json_means_the_same()
    {
        PlainText.OfLines("one\n\u001btwo\n").ShouldBe("one\n\\u001btwo\n");
        string json = "{\n  \"key\": \"a\u202e\u009bb\"\n}";
        JsonDocument.Parse(PlainText.OfLines(json)).RootElement.GetProperty("key").GetString()
            .ShouldBe("a\u202e\u009bb");
        PlainText.Of([0x61, 0xff, 0x0a]).ToString().ShouldBe("a\ufffd\\u000a");
    }

    [Theory]
    [InlineData("eu-west-1", "eu-west-1")]
    [InlineData("", "''")]
    [InlineData("two words", "'two words'")]
    [InlineData("$(reboot)", "'$(reboot)'")]
    [InlineData("it's", "'it'\\''s'")]
    [InlineData("a\nreboot", "$'a\\012reboot'")]
    [InlineData("\u001b'\u202e", "$'\\033\\047\\342\\200\\256'")]
    public async Task A_word_for_a_shell_is_one_word(string value, string expected)
    {
        ShellArgument word = value;
        word.ToString().ShouldBe(expected);
        if (OperatingSystem.IsLinux())
        {
            (await RunAsync($"printf %s {word}")).ShouldBe(value);
        }
    }

    private static async Task<string> RunAsync(string line)
    {
        var start = new ProcessStartInfo("bash", ["-c", line])
        {
            RedirectStandardOutput = true,
            StandardOutputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false),
        };
        using Process bash = Process.Start(start)!;
        string output = await bash.StandardOutput.ReadToEndAsync();
        await bash.WaitForExitAsync();
        return output;
    }
}
