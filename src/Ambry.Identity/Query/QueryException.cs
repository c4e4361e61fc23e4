namespace Ambry.Identity.Query;

/// <summary>Ends a request with an error document, which <see cref="QueryEndpoint"/> writes.</summary>
internal sealed class QueryException(QueryError error, string message) : Exception(message)
{
    public QueryError Error { get; } = error;
}

/// <summary>The code that clients switch on, and its HTTP status.</summary>
internal sealed record QueryError(string Code, int Status);
