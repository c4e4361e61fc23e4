using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;

namespace Ambry.Gateway.InProcess;

/// <summary>An operation that code of this process calls. Not thread safe: one thread at a time.</summary>
internal sealed class InProcessCall(
    Requester who, Stream input, RequestIds ids, Owners owners, Permissions permissions, CancellationToken aborted)
    : OperationCall(ids, owners, permissions, aborted)
{
    /// <summary>The results that a response would carry as headers.</summary>
    public Dictionary<string, string> Answers { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Nothing was signed, so the audit log names the principal.</summary>
    public override string AccessKey => who.Principal.Arn ?? who.Principal.Name;

    public bool CountsAsSigned => who.CountsAsSigned;

    public override Stream Input => input;

    public override ClientOrigin FindOrigin(GatewayOptions options) => who.Origin;

    public override string? FindTransportKey(string name) => who.FindTransportKey?.Invoke(name);

    public override void Answer(string name, string? value)
    {
        if (value is null)
        {
            Answers.Remove(name);
        }
        else
        {
            Answers[name] = value;
        }
    }
}
