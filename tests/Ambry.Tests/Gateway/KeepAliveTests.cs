using System.Text;
using System.Xml.Linq;
using Ambry.Gateway;
using Ambry.Gateway.Pipeline;
using Ambry.Protocol;
using Ambry.S3.Errors;
using Ambry.S3.Xml;
using Ambry.Tests.S3.Auth;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class KeepAliveTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly MemoryStream _body = new();
    private readonly S3Call _call;

    public KeepAliveTests()
    {
        var http = new DefaultHttpContext();
        http.Response.Body = _body;
        var owners = new Owners(new GatewayOptions(), new AuthWorld());
        _call = new S3Call(http, RequestIds.Next(new RandomIdSource()), owners, new(new(), TimeProvider.System));
    }

    private string Sent => Encoding.UTF8.GetString(_body.ToArray());

    [Fact]
    public async Task Short_work_has_an_answer_of_its_own()
    {
        (await KeepAlive.WaitAsync(_call, _time, Task.FromResult(7))).ShouldBe(7);
        await Should.ThrowAsync<S3Exception>(
            () => KeepAlive.WaitAsync(_call, _time, Task.FromException<int>(new S3Exception(S3Errors.InvalidPart))));
        _call.IsKeptAlive.ShouldBeFalse();
        Sent.ShouldBeEmpty();
    }

    [Fact]
    public async Task Long_work_is_white_space_and_then_its_document()
    {
        await WaitLongAsync();
        await ResponseDocuments.WriteAsync(_call, StatusCodes.Status200OK, new EmptyDocument("Done", []));
        Sent.ShouldStartWith("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n  ");
        XDocument.Parse(Sent).Root!.Name.LocalName.ShouldBe("Done");
        _call.BytesSent.ShouldBe(_body.Length);
    }

    [Fact]
    public async Task Long_work_that_fails_says_so_in_the_document()
    {
        await WaitLongAsync();
        var errors = new ErrorResponses(new GatewayOptions(), _ => throw new InvalidOperationException("Too late."));
        await errors.WriteAsync(_call, new S3Exception(S3Errors.InternalError));
        XDocument.Parse(Sent).Root!.Element("Code")!.Value.ShouldBe("InternalError");
        _call.Http.Response.StatusCode.ShouldBe(StatusCodes.Status200OK);
        _call.ErrorCode.ShouldBe("InternalError");
    }

    private async Task WaitLongAsync()
    {
        var work = new TaskCompletionSource<int>();
        var waiting = KeepAlive.WaitAsync(_call, _time, work.Task);
        while (!Sent.EndsWith("  ", StringComparison.Ordinal))
        {
            _time.Advance(KeepAlive.Interval);
            await Task.Yield();
        }

        work.SetResult(7);
        (await waiting).ShouldBe(7);
    }
}
