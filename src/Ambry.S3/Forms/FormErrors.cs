using System.Globalization;
using Ambry.S3.Errors;

namespace Ambry.S3.Forms;

/// <summary>
/// Form upload errors, with the messages that clients expect. Where AWS's error table and its actual responses have
/// different codes, these follow the responses.
/// </summary>
public static class FormErrors
{
    public static S3Exception NotMultipart() => new(S3Errors.PreconditionFailed)
    {
        Extras = [new("Condition", "Bucket POST must be of the enclosure-type multipart/form-data")],
    };

    public static S3Exception Malformed() => new(S3Errors.MalformedPOSTRequest);

    public static S3Exception FieldsTooLong() => new(S3Errors.MaxPostPreDataLengthExceeded)
    {
        Extras = [new("MaxPostPreDataLengthBytes", PostForm.FieldsBytesMax.ToString(CultureInfo.InvariantCulture))],
    };

    public static S3Exception NoFile() =>
        BadField(PostForm.FileField, "0", S3Errors.IncorrectNumberOfFilesInPostRequest.Message);

    public static S3Exception SeveralFiles() => new(S3Errors.IncorrectNumberOfFilesInPostRequest);

    internal static S3Exception MissingField(string name) => BadField(
        name,
        "",
        $"Bucket POST must contain a field named '{name}'.  If it is specified, please check the order of the fields.");

    internal static S3Exception BadField(
        string name, string value, string message, params KeyValuePair<string, string>[] extras) =>
        new(S3Errors.InvalidArgument, message)
        {
            Extras = [new("ArgumentName", name), new("ArgumentValue", value), .. extras],
        };

    internal static S3Exception InvalidPolicy(string fault) =>
        new(S3Errors.InvalidPolicyDocument, $"Invalid Policy: {fault}");

    internal static S3Exception Expired() => Denied("Policy expired.");

    internal static S3Exception ConditionFailed(string condition) => Denied($"Policy Condition failed: {condition}");

    internal static S3Exception Uncovered(string field) => Denied($"Extra input fields: {field}");

    private static S3Exception Denied(string fault) =>
        new(S3Errors.AccessDenied, $"Invalid according to Policy: {fault}");
}
