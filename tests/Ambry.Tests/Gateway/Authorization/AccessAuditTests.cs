using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Authorization;

public sealed class AccessAuditTests : AccessTest
{
    private const string Bypass = "x-amz-bypass-governance-retention: true";
    private const string Governed =
        "x-amz-object-lock-mode: GOVERNANCE|x-amz-object-lock-retain-until-date: 2030-01-01T00:00:00Z";

    /// <summary>Without the request id.</summary>
    private string[] Lines =>
        [.. World.Logger.Lines.Where(line => line.EventId is 7100 or 7102 or 7103).Select(line => line.Text[17..])];

    [Fact]
    public async Task A_change_of_access_is_logged_with_its_bucket()
    {
        await SetPolicyAsync(Allow("GetObject", "bucket/*", "*"));
        await ExpectAsync(Denied, Ann, "DELETE /bucket?policy");
        await ExpectAsync("200", Owner, "GET /bucket?policy");
        await ExpectAsync("200", Owner, "PUT /bucket/x?acl|x-amz-acl: private");
        Lines.ShouldBe(
        [
            "owner at 127.0.0.1 changed access with PutBucketPolicy on bucket",
            "owner at 127.0.0.1 changed access with PutObjectAcl on bucket/x",
        ]);
    }

    [Fact]
    public async Task Bypassed_retentions_and_lifted_holds_are_logged()
    {
        await ExpectAsync("200", Owner, "PUT /locked|x-amz-bucket-object-lock-enabled: true");
        var ids = new List<string?>();
        foreach (var headers in new[] { Governed, Governed, Governed, "x-amz-object-lock-legal-hold: ON" })
        {
            ids.Add((await ExpectAsync("200", Owner, $"PUT /locked/a|{headers}"))["x-amz-version-id"]);
        }

        await ExpectAsync(Denied, Owner, $"DELETE /locked/a?versionId={ids[0]}");
        await ExpectAsync("204", Owner, $"DELETE /locked/a?versionId={ids[0]}|{Bypass}");
        var bulk = $"<Delete><Object><Key>a</Key><VersionId>{ids[1]}</VersionId></Object></Delete>";
        await ExpectAsync("200", Owner, $"POST /locked?delete|{Bypass}", bulk);
        await ExpectAsync("200", Owner, $"PUT /locked/a?retention&versionId={ids[2]}|{Bypass}", "<Retention/>");
        await ExpectAsync("204", Owner, $"DELETE /locked/a?versionId={ids[2]}|{Bypass}");
        foreach (var status in new[] { "ON", "OFF", "OFF" })
        {
            await ExpectAsync(
                "200", Owner, "PUT /locked/a?legal-hold", $"<LegalHold><Status>{status}</Status></LegalHold>");
        }

        Lines.ShouldBe(
        [
            $"owner at 127.0.0.1 bypassed governance retention with DeleteObject on locked/a, version {ids[0]}",
            $"owner at 127.0.0.1 bypassed governance retention with DeleteObjects on locked/a, version {ids[1]}",
            $"owner at 127.0.0.1 bypassed governance retention with PutObjectRetention on locked/a, version {ids[2]}",
            $"owner at 127.0.0.1 lifted the legal hold on locked/a, version {ids[3]}",
        ]);
    }
}
