using System.Diagnostics;
using System.Globalization;

namespace Ambry.Bench.S3;

/// <summary>Runs the load generator wrk on one thread; it takes little CPU from the server under test.</summary>
internal static class Wrk
{
    // A single request is built once. With many, each is built when it is sent, because keeping a body for each would
    // exhaust memory. Each body begins with its own number, because some servers store equal content only once.
    private const string Script = """
        local heads, index = {}, 0

        local function read(path)
          local file = assert(io.open(path, "rb"))
          local content = file:read("*a")
          file:close()
          return content
        end

        function init(args)
          local body = read(BODY)
          for line in io.lines(TARGETS) do
            local method, target = line:match("^(%u+) (.+)$")
            local put = method == "PUT"
            local length = put and ("Content-Length: " .. #body .. "\r\n") or ""
            wrk.method, wrk.path, wrk.body = method, target, put and body or nil
            local host = "Host: " .. wrk.headers["Host"] .. "\r\n"
            heads[#heads + 1] = { method .. " " .. target .. " HTTP/1.1\r\n" .. host .. length .. "\r\n", put }
          end

          if #heads > 1 then
            local rest, sent = body:sub(17), os.time() % 100000 * 100000000
            request = function()
              index = index % #heads + 1
              local one = heads[index]
              sent = sent + 1
              return one[2] and one[1] .. string.format("%016.0f", sent):sub(1, #body) .. rest or one[1]
            end
          end
        end

        function done(summary, latency, requests)
          local e = summary.errors
          print(string.format("ambry %d %d %d %d %d %d",
            summary.requests, summary.duration, e.connect + e.read + e.write + e.timeout + e.status,
            latency:percentile(50), latency:percentile(99), latency:percentile(99.9)))
        end
        """;

    /// <summary>Sends the requests of a file in turn, again from the first after the last.</summary>
    /// <param name="targets">A line each: method, path and query.</param>
    /// <param name="body">The file with the body of each PUT.</param>
    public static async Task<WrkResult> RunAsync(
        Uri endpoint, string targets, string body, int connections, TimeSpan length, CancellationToken token)
    {
        string script = targets + ".lua";
        await File.WriteAllTextAsync(script, $"local TARGETS, BODY = \"{targets}\", \"{body}\"\n{Script}", token);
        string seconds = ((int)Math.Ceiling(length.TotalSeconds)).ToString(CultureInfo.InvariantCulture);
        string count = connections.ToString(CultureInfo.InvariantCulture);
        string[] arguments = ["-t1", "-c", count, "-d", seconds, "--timeout", "60", "-s", script, endpoint.ToString()];
        using var process = Process.Start(new ProcessStartInfo("wrk", arguments) { RedirectStandardOutput = true })
            ?? throw new InvalidOperationException("wrk does not start.");
        string output = await process.StandardOutput.ReadToEndAsync(token);
        await process.WaitForExitAsync(token);
        string line = output.Split('\n').FirstOrDefault(line => line.StartsWith("ambry ", StringComparison.Ordinal))
            ?? throw new InvalidOperationException($"wrk gave no figures: {output}");
        double[] numbers = [.. line.Split(' ')[1..].Select(word => double.Parse(word, CultureInfo.InvariantCulture))];
        return new WrkResult(
            (long)numbers[0],
            TimeSpan.FromMicroseconds(numbers[1]),
            (long)numbers[2],
            numbers[3] / 1000,
            numbers[4] / 1000,
            numbers[5] / 1000);
    }
}
