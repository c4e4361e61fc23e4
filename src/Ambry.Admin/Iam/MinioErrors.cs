using Ambry.Admin.Api;
using Ambry.Identity.Iam;
using Ambry.Identity.People;
using Ambry.Identity.Query;

namespace Ambry.Admin;

/// <summary>The errors of MinIO's admin API, under the codes that its clients and scripts test.</summary>
internal static class MinioErrors
{
    public static QueryException Denied() => Of("AccessDenied", 403, "Access Denied.");

    public static QueryException NoSuchUser(string name, string nearest = "") =>
        Missing("XMinioAdminNoSuchUser", "user", name, nearest);

    /// <summary>MinIO has no such user either, so the code is the same.</summary>
    public static QueryException OtherKind(Person person, string rule) =>
        Of("XMinioAdminNoSuchUser", 404, $"{person.Name} is of the kind {person.Kind}: {rule}.");

    public static QueryException NoSuchGroup(string name) => Missing("XMinioAdminNoSuchGroup", "group", name);

    public static QueryException NoSuchPolicy(string name) => Missing("XMinioAdminNoSuchPolicy", "policy", name);

    public static QueryException NoSuchKey(string name) =>
        Missing("XMinioInvalidIAMCredentials", "service account", name);

    public static QueryException NoSuchBucket(string name) => Missing("NoSuchBucket", "bucket", name);

    public static QueryException Invalid(string message) => Of("XMinioAdminInvalidArgument", 400, message);

    public static QueryException BadBody(string message) => Of("XMinioAdminConfigBadJSON", 400, message);

    public static QueryException Of(string code, int status, string message) =>
        new(new QueryError(code, status), message);

    public static QueryException NotImplemented(string message) => Of("NotImplemented", 501, message);

    public static QueryException Of(AdminError error) => Of($"XMinioAdmin{error.Code}", (int)error.Code, error.Message);

    public static T Require<T>(AdminResult<T> result)
        where T : class => result.Value ?? throw Of(result.Error!);

    private static QueryException Missing(string code, string kind, string name, string more = "") =>
        Of(code, 404, $"The {kind} '{IamErrors.Quote(name)}' does not exist{more}.");
}
