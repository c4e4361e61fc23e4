using Ambry.Admin.Api;

namespace Ambry.Admin;

/// <summary>A front end's side of one operation: it supplies the request and delivers the result.</summary>
internal interface IAdminExchange
{
    /// <summary>The method and target, for the audit line.</summary>
    string Request { get; }

    /// <summary>The machine of the cluster that is to run the operation; null for this process.</summary>
    string? Machine => null;

    /// <summary>Returns the request record, or an <see cref="AdminError"/>. Called only after authorization.</summary>
    Task<object> ReadAsync(CancellationToken token);

    Task WriteAsync(AdminResult result, CancellationToken token);

    /// <summary>Replaces the result. Returns false, and aborts the delivery, if a part of it has left.</summary>
    Task<bool> TryFailAsync(AdminError error);
}
