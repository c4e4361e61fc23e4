namespace Ambry.Admin.Minio;

/// <summary>One call of MinIO's admin API.</summary>
/// <param name="Route">The method and the path below /minio/admin/v3/, or "?" and a sub-resource.</param>
/// <param name="Action">The name in policies, without "admin:".</param>
/// <param name="Run">Must authorize the caller. Returns the response's bytes or JSON value, or null.</param>
internal sealed record MinioOperation(string Route, string Action, Func<MinioCall, Task<object?>> Run)
{
    /// <summary>Whether the response is encrypted with the caller's secret key.</summary>
    public bool IsSealed { get; init; }

    /// <summary>The status of a success. Clients refuse any other.</summary>
    public int Status { get; init; } = 200;

    public bool IsChange { get; init; } = !Route.StartsWith("GET ", StringComparison.Ordinal);
}
