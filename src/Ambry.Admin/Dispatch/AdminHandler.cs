using System.Reflection;
using Ambry.Admin.Api;

namespace Ambry.Admin;

/// <summary>
/// The code of one operation. It knows no HTTP, and neither authorizes nor audits. An <see cref="IOException"/> that it
/// throws becomes a 503 with that message.
/// </summary>
internal sealed record AdminHandler(AdminOperation Operation, Func<AdminContext, object, Task<AdminResult>> RunAsync)
{
    /// <summary>Returns the handlers in the public static fields of this assembly.</summary>
    public static IEnumerable<AdminHandler> FindAll() =>
        from type in typeof(AdminHandler).Assembly.GetTypes()
        from member in type.GetFields(BindingFlags.Public | BindingFlags.Static)
        where member.FieldType == typeof(AdminHandler)
        select (AdminHandler)member.GetValue(null)!;

    public static AdminHandler Of<TRequest, TResponse>(
        AdminOperation<TRequest, TResponse> operation, Func<AdminContext, TRequest, Task<AdminResult<TResponse>>> run)
        where TRequest : class
        where TResponse : class => new(operation, async (call, request) => await run(call, (TRequest)request));

    /// <summary>Creates a handler that awaits nothing.</summary>
    public static AdminHandler Immediate<TRequest, TResponse>(
        AdminOperation<TRequest, TResponse> operation, Func<AdminContext, TRequest, AdminResult<TResponse>> run)
        where TRequest : class
        where TResponse : class => Of(operation, (call, request) => Task.FromResult(run(call, request)));
}
