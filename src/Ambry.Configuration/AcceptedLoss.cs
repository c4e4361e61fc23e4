using System.CommandLine;

namespace Ambry.Configuration;

/// <summary>The parts of a store whose loss the operator accepts for one start.</summary>
[Flags]
internal enum AcceptedLoss
{
    None = 0,
    Keys = 1,
    Metadata = 2,
    Content = 4,
}

/// <summary>The flag `--accept-loss`. It is no configuration key, because it must not outlast its cause.</summary>
internal static class AcceptLossFlag
{
    public const string Name = "--accept-loss";

    public static readonly Option<string[]> Option = new Option<string[]>(Name)
    {
        Description = "Start although this part of the store is missing or older than it was; may be repeated. Give it "
            + "once, after a refused start has named it.",
    }.AcceptOnlyFromAmong("keys", "metadata", "content");

    public static AcceptedLoss Read(ParseResult parsed) => (parsed.GetValue(Option) ?? []).Aggregate(
        AcceptedLoss.None, (all, word) => all | Enum.Parse<AcceptedLoss>(word, ignoreCase: true));

    /// <summary>The words that accept a loss, for a message.</summary>
    public static string For(AcceptedLoss part) => $"{Name} {part.ToString().ToLowerInvariant()}";
}
