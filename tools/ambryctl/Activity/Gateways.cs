using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Ambry.Access.Records;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Protocol;

namespace Ambry.Control.Activity;

/// <summary>The processes that one command covers, with the cursor of each. Not thread safe.</summary>
internal sealed class Gateways(ParseResult parsed, ControlStreams io) : IDisposable
{
    /// <summary>Shorter than a trace's lease, so that one silent gateway does not end the other traces.</summary>
    private static readonly TimeSpan PollLimit = TimeSpan.FromSeconds(4);

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    private readonly Dictionary<AdminTarget, string> _cursors = [];
    private readonly HashSet<AdminTarget> _failing = [];

    public IReadOnlyList<AdminTarget> Targets { get; } =
    [
        .. parsed.GetValue(ActivityOptions.Admins)!.SelectMany(text => text.Split(',')).Distinct()
            .Select(text => AdminTarget.Of(text, parsed, io)),
    ];

    public static string ToJson(object value) => JsonSerializer.Serialize(value, Json);

    /// <summary>Polls all gateways together. A failing one is reported once and asked again at the next poll.</summary>
    /// <exception cref="IOException">No gateway has ever answered.</exception>
    public async Task<List<(AdminTarget Target, TPage Page)>> PollAsync<TRequest, TPage>(
        AdminOperation<TRequest, TPage> operation,
        Func<string?, TRequest> requestFor,
        Func<TPage, string> cursorOf,
        CancellationToken token)
        where TRequest : class
        where TPage : class
    {
        AdminAnswer[] answers = await Task.WhenAll(Targets.Select(target => _cursors.TryGetValue(target, out var cursor)
            || _failing.Contains(target)
            ? target.Client.SendAsync(target.Address, operation, requestFor(cursor), PollLimit, token)
            : target.Client.SendAsync(target.Address, operation, requestFor(null), token)));
        bool isHopeless = _cursors.Count == 0 && !answers.Any(answer => answer.IsSuccess);
        List<(AdminTarget, TPage)> pages = [];
        foreach ((AdminTarget target, AdminAnswer answer) in Targets.Zip(answers))
        {
            if (!answer.IsSuccess && !isHopeless)
            {
                if (_failing.Add(target))
                {
                    await target.FailAsync(answer.Problem);
                }

                continue;
            }

            TPage page = target.Read(operation, answer);
            if (_failing.Remove(target) || _cursors.GetValueOrDefault(target, cursorOf(page)) != cursorOf(page))
            {
                await target.FailAsync("the trace has resumed; requests may be missing");
            }

            _cursors[target] = cursorOf(page);
            pages.Add((target, page));
        }

        return pages;
    }

    public Task PrintAsync(AdminTarget target, AccessRecord record)
    {
        if (parsed.GetValue(ActivityOptions.Json))
        {
            JsonNode fields = JsonSerializer.SerializeToNode(record, Json)!;
            fields["gateway"] = target.Address.ToString();
            return io.Output.WriteLineAsync(fields.ToJsonString());
        }

        string?[] words =
        [
            $"{record.Time.UtcDateTime:yyyy-MM-ddTHH:mm:ss.fff}Z",
            Targets.Count > 1 ? target.Address.ToString() : null,
            $"{record.Status} {record.Error}".TrimEnd(),
            record.DescribeCaller() + (record.AccessKey is { } key && key != record.Principal ? $" ({key})" : ""),
            record.Address,
            record.Operation,
            record.DescribeTarget(),
            record.IsItem ? null : $"{record.Microseconds / 1000.0:0.0} ms",
            record.BytesIn > 0 ? $"in {Formats.Bytes(record.BytesIn)}" : null,
            record.BytesOut > 0 ? $"out {Formats.Bytes(record.BytesOut)}" : null,
        ];
        PlainText line = string.Join("  ", words.Where(word => !string.IsNullOrEmpty(word)));
        return io.Output.WriteLineAsync(line.ToString());
    }

    public void Dispose()
    {
        foreach (AdminTarget target in Targets)
        {
            target.Dispose();
        }
    }
}
