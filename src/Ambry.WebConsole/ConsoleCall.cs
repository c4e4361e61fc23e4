using System.Text.Json;
using Ambry.Access;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Auth;
using Ambry.WebConsole.Sessions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Ambry.WebConsole;

/// <summary>One request to the console's API. Not thread safe.</summary>
internal sealed class ConsoleCall(HttpContext http, ConsoleBackend backend, DateTimeOffset now)
{
    /// <summary>Only a script of the console's origin can send it, because no preflight is ever granted.</summary>
    public const string TokenHeader = "X-Console-Token";

    /// <summary>Carries the token where the browser itself loads a URL.</summary>
    public const string TokenParameter = "console-token";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public HttpContext Http => http;

    public ConsoleBackend Backend => backend;

    public DateTimeOffset Now => now;

    public CancellationToken Aborted => http.RequestAborted;

    public ClientOrigin Origin { get; } = ClientOrigin.Of(http, backend.Options.Gateway.TrustedProxies);

    public bool IsFromScript { get; } = http.Request.Headers.ContainsKey(TokenHeader);

    /// <summary>Holds the credential with its present rights. Reading it refuses a caller without a session.</summary>
    public ConsoleSession Session
    {
        get => field ?? throw new ConsoleException(StatusCodes.Status401Unauthorized, "Sign in first.");
        set;
    }

    /// <summary>Runs when a sign-in has succeeded, before the browser learns that.</summary>
    public Func<Task> OnSignedIn { get; init; } = () => Task.CompletedTask;

    public Principal Caller => Session.Credential.Principal;

    public AccessState State => new(backend.Options.Gateway.OwnerId);

    /// <summary>The condition keys that all of this caller's requests have.</summary>
    public ConditionValues Keys => field ??= ConditionValues.OfConnection(now, Origin.Address, Origin.IsSecure)
        .With(backend.S3.Proxies.Parse(Origin.Claimed))
        .With("aws:RequestedRegion", backend.Options.Gateway.Region)
        .With("aws:UserAgent", http.Request.Headers.UserAgent.ToString())
        .With("s3:authType", "REST-HEADER")
        .With("s3:signatureversion", "AWS4-HMAC-SHA256");

    public OwnSignatures Signatures => new(Session.Credential, backend.Options.Gateway.Region, now);

    /// <param name="bytesMax">Null for no limit.</param>
    public void AllowBody(long? bytesMax) =>
        http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = bytesMax;

    public async Task<T> ReadAsync<T>(int bytesMax = 16 * 1024)
    {
        AllowBody(bytesMax);
        return await JsonSerializer.DeserializeAsync<T>(http.Request.Body, Json, Aborted) ?? throw new JsonException();
    }

    public Task AnswerAsync<T>(T value) => http.Response.WriteAsJsonAsync(value, Json, Aborted);
}
