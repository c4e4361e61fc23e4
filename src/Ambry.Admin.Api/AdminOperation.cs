using System.Text.Json.Serialization.Metadata;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>
/// The declaration of one admin operation. The route, the authorization, the audit line, the client's call, the OpenAPI
/// document and the table of the manual all derive from it. Immutable.
/// </summary>
/// <param name="route">A method and a path. Each {name} in the path is a field of the request.</param>
public abstract class AdminOperation(string route, OperatorAction action, string summary)
{
    /// <summary>A body limit far above what a few fields need.</summary>
    public const int SmallBodyBytesMax = 8 * 1024;

    /// <summary>GET also serves HEAD. Web pages are denied the other methods.</summary>
    public string Method { get; } = route.Split(' ')[0];

    public string Template { get; } = route.Split(' ')[1];

    /// <summary>Operations that need <see cref="OperatorRight.Operate"/> are audited.</summary>
    public OperatorAction Action { get; } = action;

    public string Summary { get; } = summary;

    /// <summary>The page of the manual that explains the operation, relative to docs/operations.</summary>
    public string? Page { get; init; }

    /// <summary>Above 0, the fields outside the path travel in the body; otherwise in the query.</summary>
    public long BodyBytesMax { get; init; }

    /// <summary>The field of the request that travels as a header of that name.</summary>
    public string? Header { get; init; }

    /// <summary>Longer than a healthy node needs, shorter than people wait.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The answer to a request that does not fit its record.</summary>
    public AdminError Malformed { get; init; } = AdminError.Invalid("the request is malformed; see GET /openapi.json");

    /// <summary>The answer to a body above the limit; null for <see cref="Malformed"/>.</summary>
    public AdminError? TooLong { get; init; }

    /// <summary>The media type of the response, unless that is a <see cref="TextLine"/>.</summary>
    public string ContentType { get; init; } = "application/json";

    public abstract Type RequestType { get; }

    /// <summary><see cref="TextLine"/>, <see cref="Download"/>, or a record that travels as JSON.</summary>
    public abstract Type ResponseType { get; }

    /// <summary>The fields of the request, by their JSON names, and where each travels.</summary>
    public IEnumerable<(JsonPropertyInfo Field, FieldPlace Place)> Fields =>
        AdminJson.Of(RequestType).Properties.Select(property => (property, PlaceOf(property)));

    public override string ToString() => $"{Method} {Template}";

    private FieldPlace PlaceOf(JsonPropertyInfo field) =>
        Template.Contains($"{{{field.Name}}}", StringComparison.Ordinal) ? FieldPlace.Path
        : field.Name == Header ? FieldPlace.Header
        : BodyBytesMax == 0 ? FieldPlace.Query
        : field.PropertyType == typeof(byte[]) ? FieldPlace.WholeBody
        : FieldPlace.Body;
}

/// <summary>Where a field of a request travels.</summary>
public enum FieldPlace
{
    Path,
    Query,
    Header,

    /// <summary>A member of the JSON object in the body.</summary>
    Body,

    /// <summary>A byte array, which is the body as it is.</summary>
    WholeBody,
}
