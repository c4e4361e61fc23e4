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
    public LdapEntry? Read(string dn, string filter, params string[] types) =>
        EntriesOf(Send(new(dn, filter, SearchScope.Base, ["1.1", .. types]), ResultCode.NoSuchObject)).FirstOrDefault();

    public LdapEntry[] Search(string root, string filter, int countMax, params string[] types) =>
        EntriesOf(Send(new(root, filter, SearchScope.Subtree, ["1.1", .. types]) { SizeLimit = countMax }));

    /// <summary>Returns some of the matching entries.</summary>
    public LdapEntry[] Sample(string root, string filter, int count, params string[] types) => EntriesOf(Send(
        new(root, filter, SearchScope.Subtree, ["1.1", .. types]) { SizeLimit = count }, ResultCode.SizeLimitExceeded));

    /// <summary>
    /// Returns null if there are more entries, or more than the directory gives. It asks for pages (RFC 2696) only when
    /// one answer is too short, because small directories lack them.
    /// </summary>
    public LdapEntry[]? TrySearchAll(string root, string filter, int countMax)
    {
        var request = new SearchRequest(root, filter, SearchScope.Subtree, "1.1") { SizeLimit = countMax };
        SearchResponse response = Send(request, ResultCode.SizeLimitExceeded);
        if (response.ResultCode == ResultCode.Success)
        {
            return EntriesOf(response);
        }

        var page = new PageResultRequestControl(Math.Max(1, response.Entries.Count)) { IsCritical = false };
        request.Controls.Add(page);
        List<LdapEntry> all = [];
        for (int pages = 0; pages <= countMax && all.Count <= countMax; pages++)
        {
            response = Send(request, ResultCode.SizeLimitExceeded);
            all.AddRange(EntriesOf(response));
            page.Cookie = response.Controls.OfType<PageResultResponseControl>().FirstOrDefault()?.Cookie ?? [];
            if (response.ResultCode != ResultCode.Success || page.Cookie is [])
            {
                return response.ResultCode == ResultCode.Success && all.Count <= countMax ? [.. all] : null;
            }
        }

        return null;
    }

    public void Dispose() => _connection.Dispose();

    private static LdapEntry[] EntriesOf(SearchResponse response) =>
        [.. response.Entries.Cast<SearchResultEntry>().Select(entry => new LdapEntry(entry))];

    private void Bind(AuthType type, NetworkCredential credential)
    {
        _onRequest();
        _connection.AuthType = type;
        _connection.Bind(credential);
    }

    private SearchResponse Send(SearchRequest request, ResultCode accepted = ResultCode.Success)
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
            ? response
            : throw new InvalidDataException(
                $"the search in {request.DistinguishedName} ended with {response.ResultCode}");
    }
}
