using System.Diagnostics;
using System.Globalization;

namespace Ambry.Bench.S3;

/// <summary>Runs the load generator wrk on one thread; it takes little CPU from the server under test.</summary>
internal static class Wrk
{
    // A single request is built once. Each of many PUTs begins its body with its own number, because some servers store
    // equal content only once. Joining a head and a megabyte would cost wrk more than sending them, so head and number
    // are written into one string in place. wrk copies that string before it asks for the next. A request with
    // headers of its own has a checksum, so its body stays as it is.
    private const string Script = """
        local ffi = require("ffi")
        local heads, index, requests = {}, 0, {}

        local function read(path)
          local file = assert(io.open(path, "rb"))
          local content = file:read("*a")
          file:close()
          return content
        end

        function init(args)
          local body, numbered = read(BODY), 0
          for line in io.lines(TARGETS) do
            local method, target, headers = line:match("^(%u+) ([^\t]+)(.*)$")
            local put = method == "PUT"
            local length = put and ("Content-Length: " .. #body .. "\r\n") or ""
            wrk.method, wrk.path, wrk.body = method, target, put and body or nil
            local host = "Host: " .. wrk.headers["Host"] .. headers:gsub("\t", "\r\n") .. "\r\n"
            numbered = headers == "" and #body or 0
            heads[#heads + 1] = { method .. " " .. target .. " HTTP/1.1\r\n" .. host .. length .. "\r\n", put }
          end

          if #heads > 1 then
            local sent = os.time() % 100000 * 100000000
            request = function()
              index = index % #heads + 1
              local head, put = heads[index][1], heads[index][2]
              if not put then
                return head
              end

              sent = sent + 1
              requests[#head] = requests[#head] or string.rep(" ", #head) .. body
              local start = head .. string.format("%016.0f", sent):sub(1, numbered)
              ffi.copy(ffi.cast("char *", requests[#head]), start, #start)
              return requests[#head]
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
    /// <param name="targets">A line each: method, path and query, and any headers behind tabs.</param>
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
