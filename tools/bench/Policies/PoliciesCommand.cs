using System.CommandLine;
using System.Text;
using Ambry.Access;
using Ambry.Bench.Engine;

namespace Ambry.Bench.Policies;

/// <summary>
/// `bench policies`: the processor time of all decisions of one request, for the largest policies that the limits
/// allow. It runs in this process, and exits with 1 if a median misses the target.
/// </summary>
internal static class PoliciesCommand
{
    private const int KeysMax = 1000;
    private const int KeyLengthMax = 1024;
    private const int WarmUpRounds = 10;

    /// <summary>More than a copy with tags, an ACL and a lock needs.</summary>
    private const int DecisionsOfCopy = 16;

    private static readonly Target Limit = Target.Below(50);
    private static readonly Option<int> Rounds = BenchOptions.Rounds(15);

    /// <summary>The actions for each key of a conditional delete that bypasses governance.</summary>
    private static readonly string[] Deleting = ["s3:DeleteObject", "s3:BypassGovernanceRetention", "s3:GetObject"];

    private static readonly Resource[] Keys =
    [
        .. Enumerable.Range(0, KeysMax).Select(number =>
            new Resource("b", Encoding.UTF8.GetBytes($"{number * 7 % KeysMax:D4}".PadLeft(KeyLengthMax, 'a')))),
    ];

    public static Command Create()
    {
        var command = new Command("policies", "The processor time of the worst policies for the worst requests.")
        {
            Rounds,
        };
        command.SetAction(parsed => Run(parsed.GetValue(Rounds)));
        return command;
    }

    private static int Run(int rounds)
    {
        var report = new Report();
        report.Note(Machine.Describe(Environment.CurrentDirectory));
        double worst = 0;
        foreach (var shape in CostlyPolicies.Shapes)
        {
            var (who, facts) = CostlyPolicies.Build(shape);
            foreach (var (name, request) in new (string, Action<Principal, Facts>)[]
                { ("DeleteObjects", DeleteObjects), ("CopyObject", CopyObject) })
            {
                double[] samples =
                    [.. Enumerable.Range(0, WarmUpRounds + rounds).Select(_ => Measure(request, who, facts))];
                samples = samples[WarmUpRounds..];
                report.Add(name, shape.Name, "ms", samples, Limit);
                worst = Math.Max(worst, samples.Order().ElementAt(rounds / 2));
            }
        }

        report.Note($"The greatest median is {Figure.Show(worst)} ms.");
        report.Print(Console.Out);
        return Limit.IsMetBy(worst) ? 0 : 1;
    }

    /// <summary>User and system time of the whole process, so that garbage collection counts.</summary>
    private static double Measure(Action<Principal, Facts> request, Principal who, Facts facts)
    {
        TimeSpan before = Environment.CpuUsage.TotalTime;
        request(who, facts with { Budget = new MatchBudget() });
        return (Environment.CpuUsage.TotalTime - before).TotalMilliseconds;
    }

    private static void DeleteObjects(Principal who, Facts facts)
    {
        facts = facts with { Batch = new ResourceBatch(Keys) };
        foreach (var key in Keys)
        {
            foreach (string action in Deleting)
            {
                AccessRules.Decide(who, new Ask(action, key), facts, AccessState.Empty);
            }
        }
    }

    private static void CopyObject(Principal who, Facts facts)
    {
        for (int i = 0; i < DecisionsOfCopy; i++)
        {
            AccessRules.Decide(who, new Ask("s3:PutObject", Keys[0]), facts, AccessState.Empty);
        }
    }
}
