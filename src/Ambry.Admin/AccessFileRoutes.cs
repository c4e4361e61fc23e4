using System.Text.Json;
using Ambry.Identity.AccessFile;
using Ambry.Identity.Iam;
using Ambry.Node.Credentials;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>POST /access/plan lists the changes of an access file. POST /access/apply also makes them.</summary>
internal static class AccessFileRoutes
{
    public const string NoGateway = "IAM is served by gateways: this process is starting, or serves no S3 clients";

    /// <summary>JSON escapes can multiply the size of the file.</summary>
    private const int BodyBytesMax = 8 * AccessFileText.BytesMax;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <param name="iam">Returns null until the metadata store is available, or without an S3 listener.</param>
    public static IEnumerable<AdminRoute> Create(Func<IamServices?> iam) =>
        [Route("/access/plan", iam, applies: false), Route("/access/apply", iam, applies: true)];

    private static AdminRoute Route(string path, Func<IamServices?> iam, bool applies)
    {
        var answer = CredentialRoutes.WithMetadata(iam, (call, open) => AnswerAsync(call, open, applies));
        return new AdminRoute("POST", path, call => iam() is null ? call.NotFoundAsync(NoGateway) : answer(call))
        {
            BodyBytesMax = BodyBytesMax,
            Limit = TimeSpan.FromMinutes(5),
        };
    }

    private static async Task AnswerAsync(AdminCall call, IamServices services, bool applies)
    {
        if (TryParse(await call.TryReadBodyAsync()) is not { Text.Length: <= AccessFileText.BytesMax } file)
        {
            await call.BadRequestAsync(
                $"the body has to be a JSON object with text, of at most {AccessFileText.BytesMax} bytes, and secrets");
            return;
        }

        try
        {
            AccessFileContent content = AccessFileReader.Read(file.Text, file.Secrets);
            var service = new AccessFileService(services);
            List<FileChange> changes =
                await (applies ? service.ApplyAsync(content, call.Token) : service.PlanAsync(content, call.Token));
            call.Note = $"access file '{content.Name}', {changes.Count} change(s)";
            await call.JsonAsync(StatusCodes.Status200OK, json =>
            {
                json.WritePropertyName("changes");
                JsonSerializer.Serialize(json, changes, Json);
            });
        }
        catch (AccessFileException fault)
        {
            await call.BadRequestAsync(fault.Message);
        }
    }

    private static AccessFileText? TryParse(byte[]? body)
    {
        try
        {
            return body is null ? null : JsonSerializer.Deserialize<AccessFileText>(body, Json);
        }
        catch (JsonException)
        {
            // The response describes the expected format.
            return null;
        }
    }
}
