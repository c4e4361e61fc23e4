using System.DirectoryServices.Protocols;
using System.Net;

namespace Ambry.Identity.Ldap;

/// <summary>
/// One connection of the library. Calls block. A broken connection throws <see cref="DirectoryException"/>, and a
/// refused or incomplete search <see cref="InvalidDataException"/>. Not thread safe.
/// </summary>
internal sealed class LdapLink : IDisposable
{
    private const int InvalidCredentials = 49;

    private readonly LdapConnection _connection;
    private readonly Action _onRequest;

    /// <param name="port">Of the tunnel.</param>
    /// <param name="onRequest">Starts the time limit anew.</param>
    public LdapLink(int port, Action onRequest)
    {
        _onRequest = onRequest;
        _connection = new LdapConnection(new LdapDirectoryIdentifier("127.0.0.1", port))
        {
            AutoBind = false,
            Timeout = TimeSpan.FromHours(1),
        };
        _connection.SessionOptions.ProtocolVersion = 3;

        // A referral would lead past the tunnel, to a server that the operator has not named.
        _connection.SessionOptions.ReferralChasing = ReferralChasingOptions.None;
    }

    /// <summary>
    /// A bind without a password succeeds as anonymous (RFC 4513, 5.1.2), and the library cuts a password at a NUL.
    /// </summary>
    public bool TryBind(string dn, string password)
    {
        if (dn.Length == 0 || password.Length == 0 || password.Contains('\0', StringComparison.Ordinal))
        {
            return false;
        }

        try
        {
            Bind(AuthType.Basic, new NetworkCredential(dn, password));
            return true;
        }
        catch (LdapException refusal) when (refusal.ErrorCode == InvalidCredentials)
        {
            return false;
        }
    }

    public void BindAnonymously() => Bind(AuthType.Anonymous, new NetworkCredential());

    /// <summary>Null if the entry is missing, hidden, or does not match.</summary>
    public SearchResultEntry? Read(string dn, string filter, params string[] types) =>
        Send(new SearchRequest(dn, filter, SearchScope.Base, ["1.1", .. types]), ResultCode.NoSuchObject)
            .FirstOrDefault();

    public SearchResultEntry[] Search(string root, string filter, int countMax, params string[] types) =>
        Send(new SearchRequest(root, filter, SearchScope.Subtree, ["1.1", .. types]) { SizeLimit = countMax });

    public bool HasAny(string root, string filter) =>
        Send(new(root, filter, SearchScope.Subtree, "1.1") { SizeLimit = 1 }, ResultCode.SizeLimitExceeded).Length > 0;

    public void Dispose() => _connection.Dispose();

    private void Bind(AuthType type, NetworkCredential credential)
    {
        _onRequest();
        _connection.AuthType = type;
        _connection.Bind(credential);
    }

    private SearchResultEntry[] Send(SearchRequest request, ResultCode accepted = ResultCode.Success)
    {
        _onRequest();
        SearchResponse response;
        try
        {
            response = _connection.SendRequest(request) as SearchResponse
                ?? throw new InvalidDataException("the answer to a search is malformed");
        }
        catch (DirectoryOperationException refusal) when (refusal.Response is SearchResponse partial)
        {
            response = partial;
        }

        return response.ResultCode == ResultCode.Success || response.ResultCode == accepted
            ? [.. response.Entries.Cast<SearchResultEntry>()]
            : throw new InvalidDataException(
                $"the search in {request.DistinguishedName} ended with {response.ResultCode}");
    }
}
