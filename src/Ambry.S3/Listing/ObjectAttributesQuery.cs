using Ambry.S3.Errors;
using Ambry.S3.Requests;

namespace Ambry.S3.Listing;

/// <summary>The attributes that GetObjectAttributes can return.</summary>
[Flags]
public enum ObjectAttributes
{
    None = 0,
    ETag = 1,
    Checksum = 2,
    ObjectParts = 4,
    StorageClass = 8,
    ObjectSize = 16,
}

/// <summary>The parameters of GetObjectAttributes, which come as headers. Immutable.</summary>
/// <param name="MaxParts">0 to 1,000.</param>
public sealed record ObjectAttributesQuery(ObjectAttributes Attributes, int PartNumberMarker, int MaxParts)
{
    private const string NamesHeader = "x-amz-object-attributes";

    /// <exception cref="S3Exception">InvalidRequest without attributes, InvalidArgument for unknown ones.</exception>
    public static ObjectAttributesQuery Parse(S3Headers headers)
    {
        var attributes = ObjectAttributes.None;
        foreach (var name in (headers[NamesHeader] ?? "").Split(
            ',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            attributes |= One(name);
        }

        if (attributes == ObjectAttributes.None)
        {
            throw new S3Exception(
                S3Errors.InvalidRequest,
                $"The {NamesHeader} header specifying the attributes to be retrieved is either missing or empty");
        }

        return new ObjectAttributesQuery(
            attributes,
            ListParameters.Number(headers["x-amz-part-number-marker"], "x-amz-part-number-marker", 0),
            Math.Min(
                ListParameters.Number(headers["x-amz-max-parts"], "x-amz-max-parts", ListParameters.PageSizeMax),
                ListParameters.PageSizeMax));
    }

    private static ObjectAttributes One(string name) => name switch
    {
        "ETag" => ObjectAttributes.ETag,
        "Checksum" => ObjectAttributes.Checksum,
        "ObjectParts" => ObjectAttributes.ObjectParts,
        "StorageClass" => ObjectAttributes.StorageClass,
        "ObjectSize" => ObjectAttributes.ObjectSize,
        _ => throw ListParameters.Invalid("Invalid attribute name specified.", NamesHeader, name),
    };
}
