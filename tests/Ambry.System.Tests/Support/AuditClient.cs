using System.Text;
using Ambry.Admin.Api;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Support;

/// <summary>Runs `ambryctl audit`, and checks that the exit code follows the verdict.</summary>
internal sealed class AuditClient(params string[] target)
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    public Task<(int Exit, string Output)> RunAsync(params string[] words) =>
        Programs.ControlAsync(["audit", .. words, .. target]);

    public Task<AuditReport> UntilAsync(Func<AuditReport, bool> holds) => UntilAsync(holds, "--older-than", "0s");

    public Task<CopiesReport> UntilCompleteAsync(params string[] words) =>
        UntilAsync<CopiesReport>(report => report.Verdict == AuditReport.Complete, words);

    /// <summary>Asks again, because a loaded node may miss the time limit of one audit.</summary>
    public async Task<T> UntilAsync<T>(Func<T, bool> holds, params string[] words)
        where T : class
    {
        T? report = null;
        await Poll.UntilAsync(HoldsAsync, Limit, $"the result of audit {string.Join(' ', words)}");
        return report!;

        async Task<bool> HoldsAsync()
        {
            (int exit, string output) = await RunAsync([.. words, "--json"]);
            exit.ShouldBe(output.Contains("\"complete\"", StringComparison.Ordinal) ? 0 : 1, output);
            report = AdminJson.TryRead(Encoding.UTF8.GetBytes(output), typeof(T)) as T;
            return report is not null && holds(report);
        }
    }
}
