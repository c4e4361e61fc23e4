using Ambry.Admin.Api;

namespace Ambry.Admin;

/// <summary>Ends an operation with an error from a place that cannot return one, such as a missing component.</summary>
internal sealed class AdminException(AdminError error) : Exception(error.Message)
{
    public AdminError Error { get; } = error;
}
