using Ambry.S3.Errors;

namespace Ambry.Identity.Query;

/// <summary>The errors of IAM and STS.</summary>
internal static class QueryErrors
{
    public static readonly QueryError AccessDenied = new("AccessDenied", 403);
    public static readonly QueryError ConcurrentModification = new("ConcurrentModification", 409);
    public static readonly QueryError DeleteConflict = new("DeleteConflict", 409);
    public static readonly QueryError EntityAlreadyExists = new("EntityAlreadyExists", 409);
    public static readonly QueryError EntityTemporarilyUnmodifiable = new("EntityTemporarilyUnmodifiable", 409);
    public static readonly QueryError ExpiredToken = new("ExpiredToken", 403);
    public static readonly QueryError ExpiredTokenException = new("ExpiredTokenException", 400);
    public static readonly QueryError IdpCommunicationError = new("IDPCommunicationError", 400);
    public static readonly QueryError IncompleteSignature = new("IncompleteSignature", 400);
    public static readonly QueryError InvalidAction = new("InvalidAction", 400);
    public static readonly QueryError InvalidClientTokenId = new("InvalidClientTokenId", 403);
    public static readonly QueryError InvalidIdentityToken = new("InvalidIdentityToken", 400);
    public static readonly QueryError InvalidInput = new("InvalidInput", 400);
    public static readonly QueryError InvalidParameterValue = new("InvalidParameterValue", 400);
    public static readonly QueryError LimitExceeded = new("LimitExceeded", 409);
    public static readonly QueryError MalformedPolicyDocument = new("MalformedPolicyDocument", 400);
    public static readonly QueryError MalformedQueryString = new("MalformedQueryString", 400);
    public static readonly QueryError MissingAction = new("MissingAction", 400);
    public static readonly QueryError MissingAuthenticationToken = new("MissingAuthenticationToken", 403);
    public static readonly QueryError MissingParameter = new("MissingParameter", 400);
    public static readonly QueryError NoSuchEntity = new("NoSuchEntity", 404);
    public static readonly QueryError PackedPolicyTooLarge = new("PackedPolicyTooLarge", 400);
    public static readonly QueryError PolicyNotAttachable = new("PolicyNotAttachable", 400);
    public static readonly QueryError RequestEntityTooLarge = new("RequestEntityTooLarge", 413);
    public static readonly QueryError ServiceFailure = new("ServiceFailure", 500);
    public static readonly QueryError ServiceUnavailable = new("ServiceUnavailable", 503);
    public static readonly QueryError SignatureDoesNotMatch = new("SignatureDoesNotMatch", 403);
    public static readonly QueryError Throttling = new("Throttling", 429);
    public static readonly QueryError UnmodifiableEntity = new("UnmodifiableEntity", 400);
    public static readonly QueryError ValidationError = new("ValidationError", 400);

    /// <summary>Restates an error of the signature check or the HTTP server as IAM and STS report it.</summary>
    public static QueryException Of(S3Exception fault) => fault.Error.Code switch
    {
        "InvalidAccessKeyId" or "InvalidToken" =>
            new(InvalidClientTokenId, "The security token included in the request is invalid."),
        "ExpiredToken" => new(ExpiredToken, "The security token included in the request is expired"),

        // SDKs correct their clock when they find these words.
        "RequestTimeTooSkewed" => new(SignatureDoesNotMatch, $"Signature expired: {fault.Message}"),
        "SignatureDoesNotMatch" or "AccessDenied" => new(SignatureDoesNotMatch, fault.Message),
        "AuthorizationHeaderMalformed" or "AuthorizationQueryParametersError" or "InvalidArgument" or "InvalidRequest"
            or "NotImplemented" => new(IncompleteSignature, fault.Message),
        "InvalidURI" => new(MalformedQueryString, "The parameters are not percent-encoded UTF-8."),
        "InternalError" => new(ServiceFailure, fault.Message),
        _ => new(new QueryError(fault.Error.Code, fault.Error.Status), fault.Message),
    };
}
