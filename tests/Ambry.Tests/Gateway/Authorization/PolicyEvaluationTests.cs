using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Authorization;

/// <summary>AWS's rules of evaluation, over HTTP: identity policy, bucket policy, caller, request, result.</summary>
public sealed class PolicyEvaluationTests : AccessTest
{
    private const string All = "bucket/*";
    private const string Read = "GET /bucket/x";
    private const string Write = "PUT /bucket/x";
    private const string Copy = "PUT /bucket/y|x-amz-copy-source: bucket/x";
    private const string Rename = "PUT /bucket/y?renameObject|x-amz-rename-source: x";
    private const string Private = "{'s3:x-amz-acl':'private'}";

    private static readonly string Admin = Allow("*", "*");
    private static readonly string Reader = Allow("GetObject", All);
    private static readonly string Writer = Allow("PutObject", All);
    private static readonly string Public = Allow("GetObject", All, "*");
    private static readonly string Home = Allow("*", "bucket/${aws:username}/*");
    private static readonly string Lister = Allow("ListBucket", "bucket", when: "'StringLike':{'s3:prefix':'ann/*'}");
    private static readonly string Intranet = Deny("*", All, "*", "'NotIpAddress':{'aws:SourceIp':'10.0.0.0/8'}");
    private static readonly string TlsOnly = Deny("*", All, "*", "'Bool':{'aws:SecureTransport':false}");

    public static TheoryData<string, string, string, string, string> Basics => new()
    {
        { "", "", Ann, Read, Denied },
        { Reader, "", Ann, Read, "200" },
        { "", Allow("GetObject", All, AnnArn), Ann, Read, "200" },
        { "", Allow("GetObject", All, OwnerNumber), Ann, Read, Denied },
        { Admin, Deny("GetObject", "bucket/x", "*"), Ann, Read, Denied },
        { "", Deny("GetObject", "bucket/x", "*"), Owner, Read, Denied },
        { Deny("GetObject", "bucket/x"), Public, Ann, Read, Denied },
        { "", Allow("GetObject", All, EveArn), Eve, Read, Denied },
        { Reader, Allow("GetObject", All, EveArn), Eve, Read, "200" },
        { "", Public, Anonymous, Read, "200" },
        { "", Public, Anonymous, Read + "?versionId=1", Denied },
        { "", Public, Anonymous, "GET /bucket/none", Denied },
        { Reader, "", Ann, Copy, Denied },
        { Writer, "", Ann, Copy, Denied },
        { Writer, "", Ann, Write + "|x-amz-tagging: a=b", Denied },
        { Allow("PutObject", All, when: $"'StringEquals':{Private}"), "", Ann, Write, Denied },
        { Allow("PutObject", All, when: $"'StringEqualsIfExists':{Private}"), "", Ann, Write, "200" },
        { Lister, "", Ann, "GET /bucket", Denied },
        { Home, "", Ann, "PUT /bucket/ann/x", "200" },
        { Home, "", Ann, "PUT /bucket/anna/x", Denied },
        { Admin, Intranet, Ann, Read, Denied },
        { Admin, TlsOnly, Ann, Read, Denied },
        { Allow("DeleteObject", All), "", Ann, "DELETE /bucket/x", "204" },
        { Allow("DeleteObject", All), "", Ann, "DELETE /bucket/x?versionId=1", Denied },
        { "", Deny("*", "bucket bucket/*", "*"), Owner, "DELETE /bucket?policy", "204" },
    };

    public static TheoryData<string, string, string, string, string> Edges => new()
    {
        { "", Deny("*", All, "*"), Root, Read, "200" },
        { "", Allow("*", "bucket", OtherNumber), Other, "DELETE /bucket?policy", "405 MethodNotAllowed" },
        { Admin, Intranet, Ann, Read + "|X-Forwarded-For: 10.0.0.1", Denied },
        { Admin, TlsOnly, Ann, Read + "|X-Forwarded-Proto: https", Denied },
        { Lister, "", Ann, "GET /bucket?prefix=ann/", "200" },
        { Lister, "", Ann, "GET /bucket?prefix=&prefix=ann/", Denied },
        { $"{Lister},{Reader}", "", Ann, "GET /bucket/ann/none", "404 NoSuchKey" },
        { $"{Lister},{Reader}", "", Ann, "GET /bucket/none?prefix=ann/", Denied },
        { $"{Reader},{Writer}", "", Ann, Copy, "200" },
        { $"{Reader},{Writer}", "", Ann, Copy + "-none", Denied },
        { $"{Reader},{Writer}", "", Ann, Copy + "?versionId=null", Denied },
        { Writer, "", Ann, "PUT /bucket/y?partNumber=1&uploadId=1|x-amz-copy-source: bucket/x", Denied },
        { $"{Reader},{Writer}", "", Ann, Rename, Denied },
        { Allow("PutObject DeleteObject", All), "", Ann, Rename, Denied },
        { Allow("*", All), "", Ann, Rename + "-none", Denied },
        { Writer, "", Ann, Write + "|x-amz-write-offset-bytes: 1", Denied },
        { Reader, "", Ann, Write + "|x-amz-write-offset-bytes: 7", Denied },
        { Writer, "", Ann, Write + "|x-amz-acl: private|x-amz-tagging: ", "200" },
        { Writer, "", Ann, $"{Write}|{PublicRead}", Denied },
        { "", Public, Anonymous, Read + "?response-content-type=a", "400 InvalidRequest" },
        { "", Public, "unknown", Read, "403 InvalidAccessKeyId" },
        { "", Allow("*", All, "*"), Anonymous, Copy, Denied },
        { "", Allow("*", All, "*"), Anonymous, "POST /bucket/y?uploads", Denied },
        { "", Allow("*", "bucket*", "*"), Anonymous, "GET /bucket/none", "404 NoSuchKey" },
        {
            Admin, Deny("PutObject", All, "*", "'StringEquals':{'s3:x-amz-copy-source':'bucket/x'}"),
            Ann, "PUT /bucket/y|x-amz-copy-source: /bucket/%78", Denied
        },
        {
            Admin, Deny("PutObject", All, "*", $"'StringNotEquals':{Private}"),
            Ann, Rename + "|x-amz-acl: private", Denied
        },
    };

    [Theory]
    [MemberData(nameof(Basics))]
    [MemberData(nameof(Edges))]
    public async Task Policies_decide(string identity, string bucket, string caller, string request, string expected)
    {
        if (identity.Length > 0)
        {
            Attach(caller, identity);
        }

        if (bucket.Length > 0)
        {
            await SetPolicyAsync(bucket);
        }

        await ExpectAsync(expected, caller, request);
    }
}
