using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node;

/// <summary>
/// A small file that an operator may change at run time. Invalid content leaves the previous content active. One caller
/// at a time.
/// </summary>
internal sealed class WatchedFile
{
    private readonly string _path;
    private readonly long _bytesMax;
    private readonly Func<string, string> _take;
    private readonly ILogger _logger;
    private string _text;
    private string _fault = "";

    private WatchedFile(string path, long bytesMax, Func<string, string> take, string text, ILogger logger)
    {
        _path = path;
        _bytesMax = bytesMax;
        _take = take;
        _text = text;
        _logger = logger;
    }

    /// <param name="take">Applies the text, or returns its error; empty on success.</param>
    /// <exception cref="StartupException">The file is unreadable or invalid.</exception>
    public static async Task<WatchedFile> OpenAsync(
        string path, long bytesMax, Func<string, string> take, ILogger logger, CancellationToken token)
    {
        string text = await ReadAsync(path, bytesMax, token);
        return take(text) is { Length: > 0 } fault
            ? throw new StartupException($"{path} {fault}.")
            : new WatchedFile(path, bytesMax, take, text, logger);
    }

    /// <summary>Checks whether the file has changed.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        string text;
        try
        {
            text = await ReadAsync(_path, _bytesMax, token);
        }
        catch (StartupException fault)
        {
            Keep(fault.Message);
            return 0;
        }

        if (text == _text)
        {
            _fault = "";
            return 0;
        }

        if (_take(text) is { Length: > 0 } wrong)
        {
            Keep($"{_path} {wrong}");
            return 0;
        }

        _text = text;
        _fault = "";
        Log.FileTaken(_logger, _path);
        return 1;
    }

    private static async Task<string> ReadAsync(string path, long bytesMax, CancellationToken token) =>
        TextFile.Decode(await ConfigurationFile.ReadAsync(path, bytesMax, token));

    /// <summary>Keeps the previous content and logs the reason once.</summary>
    private void Keep(string fault)
    {
        WorkerStatus.Fail(fault);
        if (fault != _fault)
        {
            _fault = fault;
            Log.FileKept(_logger, fault);
        }
    }
}
