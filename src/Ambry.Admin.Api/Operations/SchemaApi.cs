using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>The description of the admin API itself.</summary>
public static class SchemaApi
{
    public static readonly AdminOperation<NoRequest, Download> Get = new(
        "GET /openapi.json", "ambry:GetOpenApi", OperatorRight.Read, "Describes these operations in OpenAPI 3.1.")
    {
        Page = "admin-api.openapi.json",
    };
}

[JsonSerializable(typeof(NoRequest))]
internal sealed partial class SchemaJson : JsonSerializerContext;
