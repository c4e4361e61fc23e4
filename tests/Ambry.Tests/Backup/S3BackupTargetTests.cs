using System.Net;
using System.Security.Authentication;
using Ambry.Backup;
using Ambry.Backup.Targets;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;
using static Ambry.Tests.Backup.BackupModel;

namespace Ambry.Tests.Backup;

/// <summary>The answers that MinIO does not give. BackupToMinioTests has those that it gives.</summary>
public sealed class S3BackupTargetTests : HttpMessageHandler
{
    private const string OneFile = "<L><IsTruncated>false</IsTruncated>"
        + "<Version><Key>one/packs/a</Key><VersionId>v</VersionId><Size>4</Size></Version></L>";

    private readonly HastyTime _time = new();
    private Func<HttpRequestMessage, CancellationToken, Task<HttpResponseMessage>> _serve = null!;
    private int _requests;

    [Theory]
    [InlineData(507, "XMinioStorageFull", BackupFault.Full, 1)]
    [InlineData(403, "QuotaExceeded", BackupFault.Full, 1)]
    [InlineData(403, "AccessDenied", BackupFault.Refused, 1)]
    [InlineData(404, "NoSuchBucket", BackupFault.NotFound, 1)]
    [InlineData(503, "SlowDown", BackupFault.Unavailable, 5)]
    [InlineData(400, "BadDigest", BackupFault.Unavailable, 5)]
    [InlineData(400, "XAmzContentChecksumMismatch", BackupFault.Unavailable, 5)]
    public async Task A_refusal_has_a_type_and_only_a_passing_one_is_repeated(
        int status, string code, BackupFault fault, int requests)
    {
        Serve(_ => Error(status, code));

        (await FaultOfAsync(() => Open().WriteAsync("packs/a", new byte[4], null, default))).ShouldBe(fault);

        _requests.ShouldBe(requests);
    }

    [Theory]
    [InlineData("confirms", false, "both crc")]
    [InlineData("confirms", true, "md5 md5")]
    [InlineData("ignores", false, "both md5")]
    [InlineData("refuses", false, "both md5 md5")]
    [InlineData("hangs up", false, "both md5 md5")]
    public async Task A_pack_lacks_its_md5_only_after_the_target_has_confirmed_a_crc(
        string server, bool isLocked, string expected)
    {
        const string Crc = "x-amz-checksum-crc32c";
        List<string> sent = [];
        Serve(request =>
        {
            bool hasMd5 = request.Content!.Headers.ContentMD5 is not null;
            bool hasCrc = request.Headers.TryGetValues(Crc, out var sums);
            sent.Add(hasMd5 ? (hasCrc ? "both" : "md5") : (hasCrc ? "crc" : "none"));
            HttpResponseMessage answer = (hasCrc ? server : "") switch
            {
                "refuses" => Error(400, "InvalidArgument"),
                "hangs up" => throw new HttpRequestException("The connection was reset."),
                _ => Answer(200, ""),
            };
            answer.Headers.Add(Crc, hasCrc && server == "confirms" ? sums! : []);
            return answer;
        });
        S3BackupTarget target = Open();
        DateTimeOffset? until = isLocked ? _time.GetUtcNow() : null;

        await target.WriteAsync("packs/a", new byte[1 << 20], until, default);
        await target.WriteAsync("packs/b", new byte[1 << 20], until, default);

        string.Join(' ', sent).ShouldBe(expected);
    }

    [Fact]
    public async Task A_target_that_hangs_is_given_up()
    {
        _serve = (_, token) =>
        {
            _time.Advance(S3Calls.StallLimit);
            return new TaskCompletionSource<HttpResponseMessage>().Task.WaitAsync(token);
        };

        (await FaultOfAsync(() => Open().ListAsync("packs", default))).ShouldBe(BackupFault.Unavailable);

        _requests.ShouldBe(2);
    }

    [Fact]
    public async Task An_upload_keeps_to_the_bandwidth_and_its_waits_are_no_stall()
    {
        _serve = async (request, token) =>
        {
            await request.Content!.CopyToAsync(Stream.Null, token);
            return Answer(200, "");
        };
        DateTimeOffset start = _time.GetUtcNow();

        await Open(bytesPerSecond: 10).WriteAsync("packs/a", new byte[2000], null, default);

        (_time.GetUtcNow() - start).TotalSeconds.ShouldBeInRange(199, 201);
        _requests.ShouldBe(1);
    }

    [Theory]
    [InlineData("<html><body>Welcome</body></html>")]
    [InlineData("Welcome")]
    [InlineData("<L><IsTruncated>true</IsTruncated></L>")]
    [InlineData("<L><IsTruncated>false</IsTruncated><Version><Key>two/packs/a</Key></Version></L>")]
    public async Task Another_document_is_no_empty_listing(string body)
    {
        Serve(_ => Answer(200, body));

        (await FaultOfAsync(() => Open().ListAsync("packs", default))).ShouldBe(BackupFault.Refused);
    }

    [Fact]
    public async Task A_server_without_versions_and_conditions_works()
    {
        Serve(request => request.RequestUri!.Query.Contains("versions") || request.Headers.Contains("if-none-match")
            ? Error(501, "NotImplemented")
            : Answer(200, request.RequestUri.Query.Contains("marker=")
                ? "<L><IsTruncated>false</IsTruncated><Contents><Key>one/packs/b</Key><Size>2</Size></Contents></L>"
                : "<L><IsTruncated>true</IsTruncated><Contents><Key>one/packs/a</Key><Size>1</Size></Contents></L>"));

        await Open().WriteAsync("packs/a", new byte[1], null, default);

        (await Open().ListAsync("packs", default)).ShouldBe([new("packs/a", 1), new("packs/b", 2)]);
    }

    [Fact]
    public async Task A_write_whose_answer_was_lost_succeeds_but_overwrites_nothing()
    {
        Serve(request => request.Method == HttpMethod.Put ? Error(412, "PreconditionFailed")
            : Answer(200, request.RequestUri!.Query.Contains("versions") ? OneFile : "ours"));

        await Open().WriteAsync("packs/a", "ours"u8.ToArray(), null, default);

        (await FaultOfAsync(() => Open().WriteAsync("packs/a", new byte[4], null, default)))
            .ShouldBe(BackupFault.Refused);
    }

    [Fact]
    public async Task A_response_that_ends_early_is_no_damage()
    {
        Serve(request =>
        {
            HttpResponseMessage answer = Answer(206, request.RequestUri!.Query.Contains("versions") ? OneFile : "ou");
            answer.Content.Headers.ContentRange = new(0, 3, 4);
            return answer;
        });

        (await FaultOfAsync(() => Open().ReadAsync("packs/a", 0, new byte[9], default)))
            .ShouldBe(BackupFault.Unavailable);
    }

    [Fact]
    public async Task A_refused_certificate_is_named()
    {
        var cause = new AuthenticationException("The remote certificate is invalid: UntrustedRoot");
        Serve(_ => throw new HttpRequestException(null, new AuthenticationException("See inner exception.", cause)));

        var fault = await Should.ThrowAsync<BackupException>(() => Open().DeleteAsync("packs/a", default));

        fault.Fault.ShouldBe(BackupFault.Refused);
        fault.Message.ShouldEndWith(cause.Message);
    }

    [Fact]
    public async Task A_denied_deletion_is_no_lock()
    {
        Serve(request => request.RequestUri!.Query.Contains("versions") ? Answer(200, OneFile) : Error(403, "Denied"));

        (await FaultOfAsync(() => Open().DeleteAsync("packs/a", default))).ShouldBe(BackupFault.Refused);
    }

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        _requests++;
        return _serve(request, cancellationToken);
    }

    private static HttpResponseMessage Answer(int status, string body) =>
        new((HttpStatusCode)status) { Content = new StringContent(body) };

    private static HttpResponseMessage Error(int status, string code) =>
        Answer(status, $"<Error><Code>{code}</Code></Error>");

    private void Serve(Func<HttpRequestMessage, HttpResponseMessage> answer) =>
        _serve = (request, _) => Task.FromResult(answer(request));

    private S3BackupTarget Open(long bytesPerSecond = 0) =>
        new(new Uri("http://127.0.0.1/vault/one/"), new("access", "secret"), this, bytesPerSecond, _time);

    /// <summary>Every pause passes at once. The limit of a stall passes only with them.</summary>
    private sealed class HastyTime : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, dueTime, period);
            Advance(dueTime == S3Calls.StallLimit ? TimeSpan.Zero : dueTime);
            return timer;
        }
    }
}
