using System.Buffers.Text;
using System.Globalization;
using System.Net;

namespace Ambry.Access.Policies;

/// <summary>Compiles the values of conditions, by operator.</summary>
internal static class ValuePatterns
{
    private const int ParseSteps = 150;
    private const int DateSteps = 2000;
    private const int StepsPerCharacter = 10;

    private static readonly string[] DateFormats =
        ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd", "yyyy-MM"];

    /// <summary>Returns null for an unknown operator. The function returns null for an invalid value.</summary>
    /// <param name="name">The positive form of the operator, without set prefix and IfExists.</param>
    public static Func<string, IValuePattern?>? For(string name, PolicySyntax syntax) => name switch
    {
        "StringEquals" => text => new TextPattern(text, TextComparison.Exact, syntax),
        "StringEqualsIgnoreCase" => text => new TextPattern(text, TextComparison.IgnoreCase, syntax),
        "StringLike" => text => new TextPattern(text, TextComparison.Like, syntax),
        "ArnEquals" or "ArnLike" => text => new ArnPattern(text, syntax),
        "Bool" or "Null" => text => bool.TryParse(text, out var wanted)
            ? new Test(value => bool.TryParse(value, out var actual) && actual == wanted)
            : null,
        "BinaryEquals" => text => ReadBinary(text) is { } wanted
            ? new Test(value => ReadBinary(value) is { } actual && actual.AsSpan().SequenceEqual(wanted))
            : null,
        "IpAddress" => text => AddressRanges.TryParse(text, out var range)
            ? new Test(value => IPAddress.TryParse(value, out var address) && AddressRanges.Contains(range, address))
            : null,
        _ when name.StartsWith("Numeric", StringComparison.Ordinal) =>
            Ordered(name["Numeric".Length..], ReadNumber, ParseSteps),
        _ when name.StartsWith("Date", StringComparison.Ordinal) =>
            Ordered(name["Date".Length..], ReadSeconds, DateSteps),
        _ => null,
    };

    private static Func<string, IValuePattern?>? Ordered(string relation, Func<string, decimal?> read, int steps)
    {
        Func<decimal?, decimal, bool>? holds = relation switch
        {
            "Equals" => (actual, wanted) => actual == wanted,
            "LessThan" => (actual, wanted) => actual < wanted,
            "LessThanEquals" => (actual, wanted) => actual <= wanted,
            "GreaterThan" => (actual, wanted) => actual > wanted,
            "GreaterThanEquals" => (actual, wanted) => actual >= wanted,
            _ => null,
        };
        return holds is null
            ? null
            : text => read(text) is { } wanted ? new Test(value => holds(read(value), wanted), steps) : null;
    }

    private static byte[]? ReadBinary(string text) => Base64.IsValid(text) ? Convert.FromBase64String(text) : null;

    private static decimal? ReadNumber(string text) =>
        decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static decimal? ReadSeconds(string text) =>
        ReadNumber(text) ?? (DateTimeOffset.TryParseExact(
            text, DateFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time.ToUnixTimeMilliseconds() / 1000m
            : null);

    private sealed class Test(Func<string, bool> matches, int steps = ParseSteps) : IValuePattern
    {
        public bool Matches(string value, in Evaluation evaluation) =>
            evaluation.Budget.TrySpend(steps + (StepsPerCharacter * value.Length)) && matches(value);

        public long Measure() => 224;
    }
}
