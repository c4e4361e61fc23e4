using System.Diagnostics;
using Microsoft.VisualStudio.TestPlatform.ObjectModel;
using Microsoft.VisualStudio.TestPlatform.ObjectModel.Client;

namespace Ambry.TestLogger;

/// <summary>
/// Prints the progress of `dotnet test`, which is otherwise silent for minutes, and the reason for each skipped test.
/// The runner delivers one event at a time.
/// </summary>
[FriendlyName("progress")]
[ExtensionUri("logger://ambry/progress")]
public sealed class ProgressLogger : ITestLogger
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private TimeSpan _nextLine;
    private int _finished;
    private int _failed;

    public void Initialize(TestLoggerEvents events, string testRunDirectory) =>
        events.TestResult += (_, finished) => Report(finished.Result);

    private void Report(TestResult result)
    {
        _finished++;
        _failed += result.Outcome == TestOutcome.Failed ? 1 : 0;
        string project = Path.GetFileNameWithoutExtension(result.TestCase.Source);
        string testClass = result.TestCase.FullyQualifiedName.Split('.')[^2];
        string prefix = $@"  [{_clock.Elapsed:h\:mm\:ss}] {project}";
        if (result.Outcome == TestOutcome.Skipped)
        {
            string? reason = result.ErrorMessage ?? result.Messages.FirstOrDefault()?.Text;
            Console.WriteLine($"{prefix}: skipped a test of {testClass}: {reason?.Trim()}");
        }

        if (_clock.Elapsed >= _nextLine)
        {
            _nextLine = _clock.Elapsed + Interval;
            Console.WriteLine($"{prefix}: {_finished} done, {_failed} failing, now at {testClass}");
        }
    }
}
