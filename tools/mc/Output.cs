using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Ambry.S3.Client;

namespace Ambry.Mc;

/// <summary>Prints results as text, or as lines of JSON with the fields of MinIO's client.</summary>
internal sealed record Output(Terminal Terminal, bool IsJson)
{
    /// <summary>Scripts cut links out of a line, so an ampersand stays. Control characters are escaped.</summary>
    private static readonly JsonSerializerOptions Options = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    /// <summary>Prints one result: the lines, or with --json the fields and a status.</summary>
    /// <param name="fields">Null for a remark that JSON leaves out.</param>
    public void Report(object? fields, params IEnumerable<string> lines)
    {
        if (!IsJson)
        {
            lines.Select(Printable).ToList().ForEach(Terminal.Output.WriteLine);
        }
        else if (JsonSerializer.SerializeToNode(fields, Options) is JsonObject json)
        {
            json.Insert(0, "status", "success");
            Terminal.Output.WriteLine(json.ToJsonString(Options));
        }
    }

    public void Fail(Exception fault, bool isFatal)
    {
        string? code = (fault as S3ClientException)?.Code;
        if (!IsJson)
        {
            Terminal.Error.WriteLine(Printable($"mc: <ERROR> {fault.Message}{(code is null ? "" : $" ({code})")}"));
            return;
        }

        var cause = new { message = fault.Message, error = new { Code = code, fault.Message } };
        var error = new { message = fault.Message, cause, type = isFatal ? "fatal" : "error" };
        Terminal.Output.WriteLine(JsonSerializer.Serialize(new { status = "error", error }, Options));
    }

    /// <summary>Names and a server's messages must not control the terminal.</summary>
    private static string Printable(string text) => string.Concat(text.Select(c => char.IsControl(c) ? '?' : c));
}
