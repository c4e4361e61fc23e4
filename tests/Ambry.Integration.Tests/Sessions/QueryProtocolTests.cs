using System.Xml.Linq;
using Ambry.Identity.Query;
using Ambry.S3.Requests;
using Ambry.Tests.S3.Auth;

namespace Ambry.Integration.Tests.Sessions;

public sealed class QueryProtocolTests : SessionWorld
{
    private const string WhoAmI = "Action=GetCallerIdentity&Version=2011-06-15";
    private const string RootArn = $"arn:aws:iam::{Number}:root";

    private static readonly (string, string)[] AsQuery = [("Action", "GetCallerIdentity"), ("Version", "2011-06-15")];

    [Fact]
    public async Task A_request_may_be_a_form_a_query_or_a_presigned_url_for_any_region()
    {
        RequestSigner signer = Gateway.Signer(Root, "sts", "eu-north-1");

        Reply posted = await Gateway.PostAsync(Root, "sts", WhoAmI);
        Reply queried = await Gateway.SendAsync(signer.SignHeader("GET", "/", AsQuery));
        Reply linked = await Gateway.SendAsync(signer.Presign("GET", "/", 60, AsQuery, null, RequestSigner.EmptyHash));

        new[] { posted, queried, linked }.ShouldAllBe(reply => reply["Arn"] == RootArn && reply["Account"] == Number);
        XElement.Parse(posted.Text).Name
            .ShouldBe("{https://sts.amazonaws.com/doc/2011-06-15/}GetCallerIdentityResponse");
    }

    [Fact]
    public async Task A_signature_covers_the_body_the_service_and_the_time()
    {
        S3Request head = Gateway.Signer(Root, "sts").SignHeader("POST", "/", null, null, TestGateway.HashOf(WhoAmI));
        S3Request open = Gateway.Signer(Root, "sts").SignHeader("POST", "/", null, null, "UNSIGNED-PAYLOAD");

        (await Gateway.SendAsync(head, "Action=GetSessionToken")).ShouldFail("403 SignatureDoesNotMatch");
        (await Gateway.SendAsync(open, WhoAmI)).ShouldFail("403 SignatureDoesNotMatch");
        (await Gateway.PostAsync(Root, "s3", WhoAmI)).ShouldFail("403 SignatureDoesNotMatch", "service: 'sts'");
        (await Gateway.PostAsync(null, "sts", WhoAmI)).ShouldFail("403 MissingAuthenticationToken");
        (await Gateway.PostAsync(new Keys("AKIANONE", "x"), "sts", WhoAmI)).ShouldFail("403 InvalidClientTokenId");
        Time.Advance(TimeSpan.FromMinutes(16));
        (await Gateway.SendAsync(head, WhoAmI)).ShouldFail("403 SignatureDoesNotMatch", "Signature expired");
        Logger.Lines.ShouldContain(line => line.ToString().Contains("claimed access key AKIANONE"));
    }

    [Fact]
    public async Task Another_content_type_does_not_hide_signed_parameters()
    {
        const string body = "DurationSeconds=1";
        S3Request head = Gateway.Signer(Root, "sts")
            .SignHeader("POST", "/", [("Action", "GetSessionToken")], null, TestGateway.HashOf(body));

        (await Gateway.SendAsync(head, body, "text/plain")).ShouldFail("400 ValidationError", "durationSeconds");
    }

    [Fact]
    public async Task Requests_to_a_virtual_host_stay_with_S3_unless_they_are_signed_for_STS()
    {
        Task<Reply> SendAsync(string service) => Gateway.SendAsync(
            new RequestSigner(Root.AccessKey, Root.Secret, "us-east-1", Time.GetUtcNow())
            {
                Host = "bucket.s3.test",
                Service = service,
            }.SignHeader("GET", "/", AsQuery));

        (await SendAsync("s3"))["Key"].ShouldBe("x");
        (await SendAsync("sts"))["Arn"].ShouldBe(RootArn);
    }

    [Fact]
    public async Task Bad_input_gets_an_error_document_that_names_its_cause()
    {
        const string Federate = "Action=GetFederationToken&Name=";
        string tooMany = string.Join('&', Enumerable.Range(0, QueryParameters.CountMax + 1));
        (string Body, string Outcome, string Message)[] cases =
        [
            ("", "400 MissingAction", ""),
            ("Action=%3Cb%3E%01", "400 InvalidAction", "<b>\ufffd"),
            ("Action=GetCallerIdentity&Version=2010-05-08", "400 InvalidAction", "for version 2010-05-08"),
            (WhoAmI + "&Action=AssumeRole", "400 MalformedQueryString", "two values"),
            (WhoAmI + "&a=%ff", "400 MalformedQueryString", "UTF-8"),
            (tooMany, "400 MalformedQueryString", "at most"),
            (new string('a', QueryEndpoint.BodyBytesMax + 1), "413 RequestEntityTooLarge", "at most"),
            ("Action=GetFederationToken", "400 ValidationError", "'name' failed to satisfy constraint"),
            (Federate + "ann%0A", "400 ValidationError", "pattern"),
            (Federate + "ann&DurationSeconds=1h", "400 ValidationError", "integer"),
            (Federate + "ann&PolicyArns.member.2.arn=x", "400 ValidationError", "without gaps"),
            (Federate + "ann&Policy=%7B", "400 MalformedPolicyDocument", ""),
            (Federate + "ann&Tags.member.1.Key=aws:a&Tags.member.1.Value=", "400 InvalidInput", "reserved"),
            (
                Federate + "ann&Tags.member.1.Key=a&Tags.member.1.Value=&Tags.member.2.Key=A&Tags.member.2.Value=",
                "400 InvalidParameterValue",
                "Duplicate"),
        ];
        foreach ((string body, string outcome, string message) in cases)
        {
            Reply reply = await Gateway.PostAsync(Root, "sts", body);

            reply.ShouldFail(outcome, message);
            XElement.Parse(reply.Text).Name.LocalName.ShouldBe("ErrorResponse");
        }
    }
}
