namespace Ambry.Gateway.Scanning;

/// <summary>The scanners that have ever found the test file. Methods throw an IOException during an outage.</summary>
public interface IScannerRecords
{
    ValueTask<bool> HasAsync(string name, CancellationToken token);

    /// <summary>Returns whether the name is stored now.</summary>
    ValueTask<bool> TryAddAsync(string name, CancellationToken token);
}
