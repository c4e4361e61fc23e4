using System.Text;
using Ambry.Admin.Api;

namespace Ambry.Admin.Handlers;

internal static class SchemaHandlers
{
    public static readonly AdminHandler Get = AdminHandler.Immediate(
        SchemaApi.Get, (_, _) => Download.Of(Encoding.UTF8.GetBytes(OpenApiWriter.Render())));
}
