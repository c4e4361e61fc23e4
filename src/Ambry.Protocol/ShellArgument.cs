using System.Buffers;
using System.Text;

namespace Ambry.Protocol;

/// <summary>
/// Quotes any value as one argument of a command line that is printed for pasting into a shell. Immutable.
/// </summary>
public readonly record struct ShellArgument
{
    private static readonly SearchValues<char> Bare = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789@%_+=:,./-");

    private readonly string? _value;

    private ShellArgument(string? value) => _value = value;

    public static implicit operator ShellArgument(string? value) => new(value);

    /// <summary>
    /// Returns the value verbatim if that is safe, else quoted. Terminal control characters use bash's $'…', which ksh,
    /// zsh and POSIX.1-2024 also support.
    /// </summary>
    public override string ToString()
    {
        string value = _value ?? "";
        if (value.Length > 0 && value.AsSpan().IndexOfAnyExcept(Bare) < 0)
        {
            return value;
        }

        PlainText plain = value;
        return plain.ToString() == value ? $"'{value.Replace("'", "'\\''", StringComparison.Ordinal)}'" : Bytes(value);
    }

    /// <summary>Octal bytes mean the same in every one of these shells; \u would need a UTF-8 locale.</summary>
    private static string Bytes(string value)
    {
        var word = new StringBuilder("$'");
        foreach (byte unit in Encoding.UTF8.GetBytes(value))
        {
            char c = (char)unit;
            if (Bare.Contains(c))
            {
                word.Append(c);
            }
            else
            {
                word.Append('\\').Append(Convert.ToString(unit, toBase: 8).PadLeft(3, '0'));
            }
        }

        return word.Append('\'').ToString();
    }
}
