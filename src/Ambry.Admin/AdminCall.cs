using System.Globalization;
using System.Text;
using System.Text.Json;
using Ambry.Access;
using Ambry.Protocol;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>One admin request. Not thread safe.</summary>
/// <param name="context">The HTTP request.</param>
/// <param name="names">The values of the route's {} placeholders.</param>
/// <param name="token">Cancelled when the caller disconnects or the route times out.</param>
internal sealed class AdminCall(HttpContext context, string[] names, CancellationToken token)
{
    public HttpContext Context { get; } = context;

    public string[] Names { get; } = names;

    public CancellationToken Token { get; } = token;

    /// <summary>The authenticated caller.</summary>
    public Principal Caller { get; init; } = Principal.Anonymous;

    /// <summary>Extra detail for the audit line; never a secret.</summary>
    public string? Note { get; set; }

    /// <summary>Parses the n-th placeholder value as a partition; null when invalid.</summary>
    public PartitionId? TryPartition(int index) =>
        uint.TryParse(Names[index], NumberStyles.None, CultureInfo.InvariantCulture, out uint id)
            ? new PartitionId(id)
            : null;

    /// <summary>Parses an integer query parameter; false when it is present but invalid.</summary>
    public bool TryNumber(string name, long absent, out long value)
    {
        value = absent;
        return Context.Request.Query[name] is not { Count: > 0 } given
            || long.TryParse(given.ToString(), NumberStyles.None, CultureInfo.InvariantCulture, out value);
    }

    public Task LineAsync(int status, PlainText line) => AdminServer.WriteAsync(Context, status, line.ToString());

    public Task NotFoundAsync(PlainText line) => LineAsync(StatusCodes.Status404NotFound, line);

    public Task BadRequestAsync(PlainText line) => LineAsync(StatusCodes.Status400BadRequest, line);

    /// <summary>Responds with an indented JSON object.</summary>
    public Task JsonAsync(int status, Action<Utf8JsonWriter> write)
    {
        using var buffer = new MemoryStream();
        using (var json = new Utf8JsonWriter(buffer, new JsonWriterOptions { Indented = true }))
        {
            json.WriteStartObject();
            write(json);
            json.WriteEndObject();
        }

        buffer.WriteByte((byte)'\n');
        return BytesAsync(status, "application/json", buffer.ToArray());
    }

    public Task TextAsync(string contentType, string text) =>
        BytesAsync(StatusCodes.Status200OK, contentType, Encoding.UTF8.GetBytes(text));

    public async Task BytesAsync(int status, string contentType, ReadOnlyMemory<byte> body)
    {
        Context.Response.StatusCode = status;
        Context.Response.ContentType = contentType;
        Context.Response.Headers.CacheControl = "no-store";
        Context.Response.ContentLength = body.Length;
        if (!HttpMethods.IsHead(Context.Request.Method))
        {
            await Context.Response.Body.WriteAsync(body, Token);
        }
    }

    /// <summary>The body; null when it is longer than the route allows.</summary>
    public async Task<byte[]?> TryReadBodyAsync()
    {
        try
        {
            using var body = new MemoryStream();
            await Context.Request.Body.CopyToAsync(body, Token);
            return body.ToArray();
        }
        catch (BadHttpRequestException fault) when (fault.StatusCode == StatusCodes.Status413PayloadTooLarge)
        {
            return null;
        }
    }
}
