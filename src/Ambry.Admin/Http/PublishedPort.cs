using Ambry.Access.Records;
using Ambry.Disks;
using Ambry.Gateway;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin;

/// <summary>
/// Remembers that a loopback admin listener can be reached under another origin, so that no caller counts as local any
/// more. A file in the data folder keeps that across restarts; its existence decides. Thread safe.
/// </summary>
internal sealed class PublishedPort
{
    public const string FileName = "admin-published";

    private readonly string _folder;
    private readonly string _file;
    private readonly ILogger _logger;
    private int _isPublished;
    private volatile bool _isStored;

    public PublishedPort(string folder, ILogger logger)
    {
        (_folder, _file, _logger) = (folder, Path.Combine(folder, FileName), logger);
        if (Path.Exists(_file))
        {
            (_isPublished, _isStored) = (1, true);
            Log.PortWasPublished(logger, _file);
        }
    }

    public bool IsPublished => Volatile.Read(ref _isPublished) == 1;

    /// <summary>Call it only after a successful sign-in: a stranger must not be able to stop local scripts.</summary>
    /// <param name="page">The origin of the console in the browser, if it is known.</param>
    public async Task NoteSignInAsync(HttpContext http, string? page)
    {
        string? other = new[] { page, $"{http.Request.Scheme}://{http.Request.Host}" }
            .FirstOrDefault(origin => origin is not null && !IsOwn(origin, http))
            ?? (LocalCaller.HasForwardingHeader(http.Request) ? "the address of a proxy" : null);
        if (other is not null && Interlocked.Exchange(ref _isPublished, 1) == 0)
        {
            Log.PortPublished(_logger, AccessRecord.Cut(other)!, _file);
        }

        await StoreAsync();
    }

    /// <summary>Creates the file if that is still to do. It is empty, so that it fits on a full disk.</summary>
    private async Task StoreAsync()
    {
        if (!IsPublished || _isStored)
        {
            return;
        }

        try
        {
            using var disk = new FileDisk(_folder);
            disk.Open(FileName, create: true).Dispose();
            await disk.SyncDirectoryAsync("", CancellationToken.None);
            _isStored = true;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            Log.PublicationNotStored(_logger, _file, fault.Message);
        }
    }

    private static bool IsOwn(string origin, HttpContext http) => Uri.TryCreate(origin, UriKind.Absolute, out Uri? url)
        && url.IsLoopback && url.Port == http.Connection.LocalPort && url.Scheme == http.Request.Scheme;
}
