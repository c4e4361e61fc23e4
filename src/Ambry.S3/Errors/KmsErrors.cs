namespace Ambry.S3.Errors;

/// <summary>The errors of AWS KMS that S3 passes on to its clients.</summary>
public static class KmsErrors
{
    public static readonly S3Error NotFound = new("KMS.NotFoundException", 400, "The key does not exist.");

    public static readonly S3Error Disabled = new("KMS.DisabledException", 400, "The key is disabled.");

    public static readonly S3Error InvalidState = new("KMS.KMSInvalidStateException", 400, "The key is unusable.");
}
