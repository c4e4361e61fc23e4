namespace Ambry.S3.Auth;

/// <summary>The white space that a signer folds in a header. The specification speaks only of "spaces".</summary>
internal enum FoldedSpaces
{
    BlanksAndTabs,

    Blanks,

    /// <summary>All that Unicode has, as in boto3 and MinIO's clients.</summary>
    All,
}
