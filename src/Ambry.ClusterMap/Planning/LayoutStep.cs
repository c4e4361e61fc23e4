namespace Ambry.ClusterMap.Planning;

/// <summary>The next change of a long operation on the cluster map.</summary>
/// <param name="Layout">The changed map; null if the operation has to wait or has ended.</param>
/// <param name="Text">The change, or the reason to wait; empty if there is nothing to do.</param>
public sealed record LayoutStep(ClusterLayout? Layout, string Text)
{
    public static readonly LayoutStep None = new(null, string.Empty);

    /// <summary>Whether the wait ends only when an operator acts.</summary>
    public bool IsBlocked { get; init; }

    internal LayoutStep About(uint partition) => this with { Text = $"partition {partition}: {Text}" };

    internal static LayoutStep Wait(string reason) => new(null, reason);

    internal static LayoutStep Blocked(string reason) => new(null, reason) { IsBlocked = true };

    internal static LayoutStep Of(ClusterLayoutResult result, string text) => result.Layout is { } layout
        ? new LayoutStep(layout, text)
        : Blocked($"{text}, but the map would be invalid: {string.Join("; ", result.Faults)}");

    /// <summary>The first step that changes the map; else the first that is blocked; else the first wait.</summary>
    internal static LayoutStep FirstOf(IEnumerable<LayoutStep> steps)
    {
        LayoutStep result = None;
        foreach (LayoutStep step in steps)
        {
            if (step.Layout is not null)
            {
                return step;
            }

            result = result.Text.Length == 0 || (step.IsBlocked && !result.IsBlocked) ? step : result;
        }

        return result;
    }
}
