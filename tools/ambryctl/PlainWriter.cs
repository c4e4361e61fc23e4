using System.Text;
using Ambry.Protocol;

namespace Ambry.Control;

/// <summary>
/// A writer for untrusted names and messages: no control character except line breaks reaches the terminal. As thread
/// safe as the underlying writer.
/// </summary>
internal sealed class PlainWriter(TextWriter target) : TextWriter(target.FormatProvider)
{
    public override Encoding Encoding => target.Encoding;

    public override void Write(char value) => Write(value.ToString());

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void Write(string? value) => target.Write(PlainText.OfLines(value ?? ""));

    public override void WriteLine() => target.WriteLine();

    public override void WriteLine(string? value) => target.WriteLine(PlainText.OfLines(value ?? ""));

    public override Task WriteAsync(char value) => WriteAsync(value.ToString());

    public override Task WriteAsync(string? value) => target.WriteAsync(PlainText.OfLines(value ?? ""));

    public override Task WriteLineAsync() => target.WriteLineAsync();

    public override Task WriteLineAsync(string? value) => target.WriteLineAsync(PlainText.OfLines(value ?? ""));

    public override void Flush() => target.Flush();

    public override Task FlushAsync() => target.FlushAsync();
}
