using Ambry.S3.Errors;
using Ambry.S3.Requests;

namespace Ambry.S3.Operations;

/// <summary>
/// The table of all S3 operations, and the only code that resolves a request to one. Neither an unimplemented
/// sub-resource nor a write to an unknown one falls through to the resource itself: writing a tag set must not
/// overwrite the object. Immutable.
/// </summary>
public static class S3OperationTable
{
    /// <summary>A preflight may have any target and is not authenticated.</summary>
    private static readonly S3Operation Preflight =
        new(S3OperationKind.CorsPreflight, "OPTIONS", S3Level.Object, null)
        {
            State = S3OperationState.Implemented,
            ProvenBy = "CorsPreflightTests",
        };

    private static readonly S3Operation[] Rows =
    [
        .. S3OperationRows.Service, .. S3OperationRows.Bucket, .. S3ObjectRows.All, .. S3ControlRows.All,
        Preflight,
    ];

    private static readonly HashSet<string> Selectors =
    [
        .. SubResources.Foreign,
        .. Rows.Select(row => row.Selector).OfType<string>().Except([SubResources.Events, SubResources.Undo]),
    ];

    // Parameters such as "id" that pick one of a selector's sub-resources. Excludes response format options.
    private static readonly HashSet<string> Identifiers =
        [.. Rows.SelectMany(row => row.Refinements).Where(name => !name.Contains('=', StringComparison.Ordinal))];

    public static IReadOnlyList<S3Operation> All => Rows;

    public static S3Operation Find(S3OperationKind kind) => Array.Find(Rows, row => row.Kind == kind)
        ?? throw new ArgumentOutOfRangeException(nameof(kind), kind, "No row has this kind.");

    /// <summary>Whether a parameter selects a sub-resource, and so another operation than the bare target.</summary>
    internal static bool IsSelector(string parameter) => Selectors.Contains(parameter);

    /// <summary>Whether a parameter picks one of a selector's sub-resources.</summary>
    internal static bool IsIdentifier(string parameter) => Identifiers.Contains(parameter);

    /// <summary>Resolves a request to its operation, whose state may be NotImplemented.</summary>
    /// <exception cref="S3Exception">MethodNotAllowed, NotImplemented or InvalidArgument when no operation
    /// matches.</exception>
    public static S3Operation Resolve(S3Request request, S3Target target)
    {
        if (request.Method == Preflight.Method)
        {
            return Preflight;
        }

        if (S3ControlRows.IsControl(request, target))
        {
            return S3ControlRows.Resolve(request, target);
        }

        var level = target.IsObject ? S3Level.Object : target.Bucket is null ? S3Level.Service : S3Level.Bucket;
        var selector = SelectorOf(target.Query, request.Method, level);
        CheckPartNumber(request.Method, level, selector, target.Query);
        S3Operation? best = null;
        foreach (var row in RowsOf(level))
        {
            // The most specific row wins: GET ?analytics&id=x is not the list operation.
            if (row.Method == request.Method && row.Selector == selector && Matches(row, request, target.Query)
                && (best is null || Weight(row) > Weight(best)))
            {
                best = row;
            }
        }

        if (best is { Kind: S3OperationKind.ListObjects } && target.Query["list-type"] is not (null or "" or "1"))
        {
            throw new S3Exception(S3Errors.InvalidArgument, "Invalid List Type")
            {
                Extras = [new("ArgumentName", "list-type"), new("ArgumentValue", target.Query["list-type"] ?? "")],
            };
        }

        if (best is { Method: "GET" or "HEAD", Selector: not (SubResources.Events or SubResources.Undo) })
        {
            RefuseNewerRead(best, request, target.Query);
        }

        return best ?? throw NoOperation(request.Method, level, selector);
    }

    /// <summary>
    /// A link may carry any word, as in "a.png?download". But an SDK sends only those of its operation, and so does a
    /// signed request for a bucket that has no other parameter. An SDK that names the known operation in "x-id" means
    /// no other one, and AWS leaves the names that begin with "x-" to callers.
    /// </summary>
    private static void RefuseNewerRead(S3Operation known, S3Request request, S3Query query)
    {
        foreach (var parameter in query.AsSpan())
        {
            if (SubResources.MayBeNewer(parameter) && !Selectors.Contains(parameter.Name)
                && !known.Refinements.Contains(parameter.Name) && query["x-id"] != known.Name
                && !parameter.Name.StartsWith("x-", StringComparison.Ordinal)
                && (request.Headers["amz-sdk-invocation-id"] is not null
                    || (known.Kind == S3OperationKind.ListObjects && query.AsSpan().Length == 1
                        && parameter.Name != SubResources.Events && request.Headers["Authorization"] is not null)))
            {
                throw new S3Exception(S3Errors.NotImplemented) { Extras = [new("ResourceType", parameter.Name)] };
            }
        }
    }

    /// <summary>A part without its upload must not become an object, nor the other way round.</summary>
    private static void CheckPartNumber(string method, S3Level level, string? selector, S3Query query)
    {
        if (method != "PUT" || level != S3Level.Object || (selector == "uploadId") == query.Has("partNumber"))
        {
            return;
        }

        var (given, missing) = selector == "uploadId" ? ("uploadId", "partNumber") : ("partNumber", "uploadId");
        throw new S3Exception(S3Errors.InvalidArgument, $"The parameter {given} needs {missing} beside it.")
        {
            Extras = [new("ArgumentName", given), new("ArgumentValue", query[given] ?? "")],
        };
    }

    private static S3Operation[] RowsOf(S3Level level) => level switch
    {
        S3Level.Service => S3OperationRows.Service,
        S3Level.Bucket => S3OperationRows.Bucket,
        _ => S3ObjectRows.All,
    };

    private static int Weight(S3Operation row) => row.Refinements.Count + (row.Header is null ? 0 : 1);

    private static bool Matches(S3Operation row, S3Request request, S3Query query)
    {
        // An empty copy source is an invalid copy. Ignoring the header would write an empty object to the target.
        if (row.Header is not null && request.Headers[row.Header] is null)
        {
            return false;
        }

        for (var i = 0; i < row.Refinements.Count; i++)
        {
            var refinement = row.Refinements[i];
            var equals = refinement.IndexOf('=', StringComparison.Ordinal);
            var matches = equals < 0
                ? query.Has(refinement)
                : query[refinement[..equals]] == refinement[(equals + 1)..];
            if (!matches)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>
    /// For reads it passes over unknown parameters. Listings also ignore those of other stores, such as "metadata".
    /// </summary>
    private static string? SelectorOf(S3Query query, string method, S3Level level)
    {
        var isListing = method == "GET" && level == S3Level.Bucket;
        string? found = null;
        foreach (var parameter in query.AsSpan())
        {
            if (parameter.PresignedIndex >= 0)
            {
                continue;
            }

            var name = parameter.Name;
            if (isListing && SubResources.Foreign.Contains(name)
                && (parameter.Value.Length > 0 || query.Has("list-type") || query.Has("versions")))
            {
                continue;
            }

            if (Selectors.Contains(name)
                || (level == S3Level.Bucket && parameter is { Name: SubResources.Undo, Value: "" })
                || (method == "GET" && level != S3Level.Object && SubResources.IsListening(parameter)))
            {
                if (found is not null && found != name)
                {
                    throw Conflict(found, name);
                }

                found = name;
            }
            else if (method is not ("GET" or "HEAD") && SubResources.MayBeNewer(parameter)
                && !(name is "event" or "by" && query[SubResources.Undo] is ""))
            {
                throw new S3Exception(S3Errors.NotImplemented) { Extras = [new("ResourceType", name)] };
            }
        }

        return found;
    }

    private static S3Exception Conflict(string first, string second) =>
        new(S3Errors.InvalidArgument, $"Conflicting query string parameters: {first}, {second}")
        {
            Extras = [new("ArgumentName", "ResourceType"), new("ArgumentValue", first)],
        };

    private static S3Exception NoOperation(string method, S3Level level, string? selector)
    {
        var allowed = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var row in RowsOf(level))
        {
            if (row.Selector == selector)
            {
                allowed.Add(row.Method);
            }
        }

        if (selector is not null && (allowed.Count == 0 || allowed.Contains(method)))
        {
            return new S3Exception(S3Errors.NotImplemented) { Extras = [new("ResourceType", selector)] };
        }

        return new S3Exception(S3Errors.MethodNotAllowed)
        {
            Extras = [new("Method", method), new("ResourceType", selector ?? level.ToString().ToUpperInvariant())],
            Headers = [new("Allow", string.Join(", ", allowed))],
        };
    }
}
