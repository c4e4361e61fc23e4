using Ambry.Access;

namespace Ambry.Admin;

/// <summary>
/// One route of the admin listener. A GET route also serves HEAD; other methods are denied to web pages. Immutable.
/// </summary>
/// <param name="Template">A path; {} matches any one segment.</param>
internal sealed record AdminRoute(string Method, string Template, Func<AdminCall, Task> Answer)
{
    /// <summary>The maximum request body size.</summary>
    public long BodyBytesMax { get; init; }

    /// <summary>The timeout: longer than a healthy node needs, shorter than people wait.</summary>
    public TimeSpan Limit { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The action to authorize.</summary>
    public OperatorAction Action => new(AdminActions.Of(Method, Template), Right);

    /// <summary>The right that the route requires.</summary>
    public OperatorRight Right => (Method, Template) switch
    {
        ("GET", "/health/live" or "/health/ready" or "/health/read") => OperatorRight.None,
        ("GET", "/metrics") => OperatorRight.Metrics,

        // A backup and an export contain keys. The check reveals whether a folder exists, anywhere on the node.
        ("GET", not ("/mapping/backup" or "/kms/export" or "/disks/check")) => OperatorRight.Read,
        _ => OperatorRight.Operate,
    };
}
