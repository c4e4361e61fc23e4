namespace Ambry.Bench.S3;

/// <summary>Compares this build with another one, to show what a change did to the everyday loads.</summary>
internal sealed class BaselineCase : IS3Case
{
    public string Name => "baseline";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        if (context.Baseline is not { } binary)
        {
            context.Report.Note("The case 'baseline' needs --baseline.");
            return;
        }

        await using var current = await context.StartAsync("current", token);
        await using var earlier = await (context with { Binary = binary }).StartAsync(Name, token);
        await Comparison.FillAsync(current.Target, token);
        await Comparison.FillAsync(earlier.Target, token);
        Subject[] subjects = [context.Measured(current), context.Measured(earlier) with { Name = Name }];
        foreach (var load in (ComparedLoad[])[.. Comparison.Gets, Comparison.List, .. Comparison.Puts])
        {
            var rows = await Comparison.RunAsync(context, load, subjects, token);
            context.Report.Add(Name, $"{load.Shape.Name} / baseline", "×", Comparison.Ratios(rows[0], rows[1]));
        }
    }
}
