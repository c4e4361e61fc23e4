using System.Text;
using Ambry.Metadata.Codec;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

public sealed class RecordWriterTests
{
    [Theory]
    [InlineData(0, "", "00")]
    [InlineData(127, "", "7F")]
    [InlineData(128, "", "8001")]
    [InlineData(125, "é", "7F")]
    [InlineData(126, "é", "8001")]
    [InlineData(1, "😀a", "06")]
    [InlineData(600, "", "D804")]
    public void A_text_is_its_length_and_its_utf8_wherever_the_buffer_ends(int letters, string end, string length)
    {
        string text = new string('a', letters) + end;
        byte[] expected = [.. Convert.FromHexString(length), .. Encoding.UTF8.GetBytes(text)];

        // A writer that is not finished leaves no buffer, so each of these begins with a small one.
        for (int before = 370; before < 520; before++)
        {
            var writer = new RecordWriter();
            writer.Stored(new byte[before]);

            writer.Text(text);

            writer.Written[before..].ToArray().ShouldBe(expected, $"after {before} bytes");
        }

        var reader = new RecordReader(expected);
        (reader.Text(), reader.AtEnd).ShouldBe((text, true));
    }
}
