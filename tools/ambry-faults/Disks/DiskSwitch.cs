using System.Globalization;

namespace Ambry.Faults.Disks;

/// <summary>The injected state of one disk. Thread safe.</summary>
internal sealed class DiskSwitch
{
    public const string Well = "well";
    public const string Full = "full";
    public const string Unreadable = "unreadable";
    public const string Slow = "slow";

    private volatile State _state = new(TimeSpan.Zero, IsFull: false, IsUnreadable: false);

    public TimeSpan Delay => _state.Delay;

    public bool IsFull => _state.IsFull;

    public bool IsUnreadable => _state.IsUnreadable;

    /// <summary>The command that delays each disk call by the given time.</summary>
    public static string ToSlow(TimeSpan delay) =>
        string.Create(CultureInfo.InvariantCulture, $"{Slow} {delay.TotalMilliseconds:F0}");

    /// <exception cref="ArgumentException">The line is not a valid disk state.</exception>
    public void Set(string line)
    {
        string[] fields = line.Split(' ');
        _state = fields switch
        {
            [Well] => new State(TimeSpan.Zero, IsFull: false, IsUnreadable: false),
            [Full] => new State(TimeSpan.Zero, IsFull: true, IsUnreadable: false),
            [Unreadable] => new State(TimeSpan.Zero, IsFull: false, IsUnreadable: true),
            [Slow, var number] when int.TryParse(
                number, NumberStyles.None, CultureInfo.InvariantCulture, out int milliseconds) =>
                new State(TimeSpan.FromMilliseconds(milliseconds), IsFull: false, IsUnreadable: false),
            _ => throw new ArgumentException($"'{line}' is nothing that disks can be.", nameof(line)),
        };
    }

    private sealed record State(TimeSpan Delay, bool IsFull, bool IsUnreadable);
}
