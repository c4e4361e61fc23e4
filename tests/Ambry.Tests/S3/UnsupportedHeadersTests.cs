using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Requests;
using Shouldly;
using Xunit;

namespace Ambry.Tests.S3;

public sealed class UnsupportedHeadersTests
{
    [Theory]
    [InlineData("PUT", "/b/k", "x-amz-rename-source", "k", "InvalidRequest")]
    [InlineData("PUT", "/b/k", "Range", "bytes=0-2", "InvalidArgument", "x-amz-copy-source")]
    [InlineData("PUT", "/b", "x-amz-bucket-object-lock-enabled", "yes", "InvalidArgument")]
    [InlineData("PUT", "/b", "x-amz-bucket-namespace", "account-regional", "NotImplemented")]
    [InlineData("DELETE", "/b/k", "If-None-Match", "*", "NotImplemented")]
    [InlineData("DELETE", "/b/k?uploadId=u", "x-amz-if-match-initiated-time", "x", "NotImplemented")]
    public void A_header_that_asks_for_more_than_is_built_is_refused(
        string method, string target, string name, string value, string code, string also = "x-other")
    {
        var error = Should.Throw<S3Exception>(
            () => Check(S3Requests.Head(method, target, (name, value), (also, "b/k"))));

        error.Error.Code.ShouldBe(code);
        error.Extras.ShouldContain(new KeyValuePair<string, string>("ArgumentName", name.ToLowerInvariant()));
    }

    [Theory]
    [InlineData("PUT", "/b/k", "x-amz-storage-class", "STANDARD")]
    [InlineData("PUT", "/b/k", "x-amz-tagging", "a=b")]
    [InlineData("PUT", "/b", "x-amz-object-ownership", "ObjectWriter")]
    [InlineData("PUT", "/b", "x-amz-bucket-object-lock-enabled", "false")]
    [InlineData("PUT", "/b/k", "x-amz-checksum-crc32", "AAAAAA==")]
    [InlineData("PUT", "/b/k", "x-amz-sdk-checksum-algorithm", "CRC32")]
    [InlineData("PUT", "/b/k", "x-amz-meta-tagging", "a=b")]
    public void A_header_that_asks_for_nothing_special_passes(
        string method, string target, string name, string value) =>
        Should.NotThrow(() => Check(S3Requests.Head(method, target, (name, value))));

    [Fact]
    public void A_presigned_url_that_carries_the_header_as_a_parameter_is_refused_too() =>
        Should.Throw<S3Exception>(() => Check(S3Requests.Head("PUT", "/b/k?renameObject&x-amz-object-lock-mode=x")))
            .Error.ShouldBe(S3Errors.NotImplemented);

    [Theory]
    [InlineData("GET", "/b/k?versionId=")]
    [InlineData("PUT", "/b/k?tagging&versionId=")]
    [InlineData("PUT", "/b/k?versionId=abc")]
    [InlineData("PUT", "/b/k?versionId=null")]
    [InlineData("POST", "/b/k?uploads&versionId=null")]
    [InlineData("PUT", "/b/k?uploadId=u&partNumber=1&versionId=null")]
    public void An_empty_version_and_one_that_is_yet_to_be_written_are_refused(string method, string target) =>
        Should.Throw<S3Exception>(() => Check(S3Requests.Head(method, target))).Error
            .ShouldBe(S3Errors.InvalidArgument);

    [Theory]
    [InlineData("GET", "/b/k?versionId=abc")]
    [InlineData("HEAD", "/b/k?versionId=null")]
    [InlineData("DELETE", "/b/k?versionId=abc")]
    [InlineData("PUT", "/b/k?tagging&versionId=abc")]
    public void A_version_may_be_named_where_there_can_be_one(string method, string target) =>
        Should.NotThrow(() => Check(S3Requests.Head(method, target)));

    private static void Check(S3Request request)
    {
        var target = S3Target.Parse(request, []);
        UnsupportedHeaders.Check(S3OperationTable.Resolve(request, target), request, target);
    }
}
