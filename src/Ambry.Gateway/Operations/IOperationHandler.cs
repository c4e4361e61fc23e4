using Ambry.Gateway.Pipeline;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Operations;

/// <summary>
/// Handles one operation for an authenticated and authorized request. Thread safe: one instance serves all requests.
/// </summary>
internal interface IOperationHandler
{
    S3OperationKind Kind { get; }

    /// <summary>Writes the response, or throws an exception that the pipeline turns into an error.</summary>
    Task HandleAsync(S3Call call);
}
