using System.Collections.Concurrent;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Testing.Metadata;

/// <summary>The log lines of all members and of their consensus library, in order. Thread safe.</summary>
internal sealed class ClusterLog
{
    private const int LinesMax = 5000;
    private const int PrintedMax = 300;

    private readonly ConcurrentQueue<string> _lines = new();
    private readonly long _began = TimeProvider.System.GetTimestamp();

    public ILoggerFactory Of(DataNodeId node) => new RecordingLogger
    {
        LevelMin = LogLevel.Debug,
        OnLine = line => Add($"{node.Host} {line.Level} {line.Text} {line.Exception?.GetBaseException().Message}"),
    };

    /// <summary>The lines that contain all the given texts.</summary>
    public string[] With(params string[] texts) =>
        [.. _lines.Where(line => texts.All(text => line.Contains(text, StringComparison.Ordinal)))];

    /// <summary>Removes all lines and returns the newest.</summary>
    public string Take()
    {
        string text = string.Join(Environment.NewLine, _lines.ToArray().TakeLast(PrintedMax));
        _lines.Clear();
        return text;
    }

    private void Add(string line)
    {
        _lines.Enqueue($"{TimeProvider.System.GetElapsedTime(_began).TotalSeconds:F3} {line}");
        if (_lines.Count > LinesMax)
        {
            _lines.TryDequeue(out _);
        }
    }
}
