using System.Net;
using Ambry.Identity.External;
using Ambry.Identity.Query;
using Ambry.Identity.Sts;
using Microsoft.Extensions.Logging;

namespace Ambry.Identity.Ldap;

/// <summary>
/// A gateway's access to the directory, with its limits. Methods throw an <see cref="IOException"/> unless the
/// directory answers completely. Thread safe.
/// </summary>
internal sealed class LdapDirectory(
    LdapOptions options, LdapClient client, LdapMetrics metrics, TimeProvider time, ILogger logger) : IDisposable
{
    /// <summary>An attempt counts as failed while it runs, so more would refuse a program's own sign-ins.</summary>
    private const int ConnectionsMax = SignInLimiter.FailuresOfKeyMax - 1;

    private readonly SignInLimiter _limiter = new();
    private readonly SemaphoreSlim _signIns = new(ConnectionsMax);

    /// <summary>Apart from the sign-ins, so that strangers cannot hold up the removal of a person.</summary>
    private readonly SemaphoreSlim _lookups = new(ConnectionsMax);

    private string? _fault;

    public LdapOptions Options => options;

    public LdapMetrics Metrics => metrics;

    /// <summary>Why the latest call failed; null after a success.</summary>
    public string? Fault => Volatile.Read(ref _fault);

    /// <summary>The people whose expiry the latest complete check could not read.</summary>
    public int HiddenExpiries { get; set; }

    /// <summary>Returns null for a wrong name or password.</summary>
    /// <exception cref="QueryException">The address has failed too often, or there are too many groups.</exception>
    public async Task<ExternalIdentity?> AuthenticateAsync(
        IPAddress? address, IPAddress? claimed, string login, string password, CancellationToken token)
    {
        // Directories ignore case and spaces, so these spellings share a counter.
        string attempt = string.Concat(login.Where(char.IsLetterOrDigit)).ToUpperInvariant();
        await EnterAsync(_signIns, token);
        try
        {
            ExternalIdentity? identity = _limiter.TryBegin(address, attempt, time.GetUtcNow(), claimed)
                ? await RunAsync(lookup => lookup.Authenticate(login, password), token)
                : throw new QueryException(
                    QueryErrors.Throttling, "Too many sign-ins have failed. Try again in a minute.");
            if (identity is not null)
            {
                _limiter.Succeed(address, attempt, claimed);
            }

            return identity;
        }
        catch (IOException)
        {
            _limiter.Succeed(address, attempt, claimed);
            throw;
        }
        catch (TooManyGroupsException many)
        {
            _limiter.Succeed(address, attempt, claimed);
            throw new QueryException(QueryErrors.InvalidParameterValue, $"The password is right, but {many.Message}.");
        }
        finally
        {
            _signIns.Release();
        }
    }

    public async Task<T> AskAsync<T>(Func<LdapLookup, T> question, CancellationToken token)
    {
        await EnterAsync(_lookups, token);
        try
        {
            return await RunAsync(question, token);
        }
        catch (TooManyGroupsException many)
        {
            throw new IOException(many.Message, many);
        }
        finally
        {
            _lookups.Release();
        }
    }

    public void Dispose()
    {
        _signIns.Dispose();
        _lookups.Dispose();
    }

    private async Task EnterAsync(SemaphoreSlim places, CancellationToken token)
    {
        if (!await places.WaitAsync(options.Timeout, token))
        {
            throw new IOException("too many calls wait for the directory");
        }
    }

    private async Task<T> RunAsync<T>(Func<LdapLookup, T> work, CancellationToken token)
    {
        try
        {
            T answer = await client.RunAsync(work, token);
            if (Interlocked.Exchange(ref _fault, null) is not null)
            {
                Log.DirectoryUsable(logger);
            }

            return answer;
        }
        catch (IOException fault)
        {
            if (Interlocked.Exchange(ref _fault, fault.Message) is null)
            {
                Log.DirectoryUnusable(logger, fault.Message);
            }

            throw;
        }
    }
}
