using Ambry.Configuration;
using Ambry.Host.Components;

namespace Ambry.Integration.Tests.Minio;

public sealed class MinioTargetsTests
{
    private readonly List<string> _warnings = [];

    [Fact]
    public async Task Each_switch_that_is_on_defines_a_target()
    {
        string[] targets = await ReadAsync(
            "WEBHOOK_ENABLE=on",
            "WEBHOOK_ENDPOINT=http://a.test",
            "WEBHOOK_COMMENT=first",
            "WEBHOOK_ENABLE_MY_HOOK=on",
            "WEBHOOK_ENDPOINT_MY_HOOK=http://b.test",
            "WEBHOOK_AUTH_TOKEN_MY_HOOK=hunter2",
            "POSTGRES_ENABLE_db=on",
            "POSTGRES_CONNECTION_STRING_db=host=c.test",
            "POSTGRES_TABLE_db=t",
            "REDIS_ENABLE=off",
            "REDIS_KEY=k",
            "MYSQL_ENABLE=off");

        targets.ShouldBe(
        [
            "postgresql-db connection_string=(secret) table=t",
            "webhook-_ endpoint=http://a.test",
            "webhook-MY_HOOK endpoint=http://b.test auth_token=(secret)",
        ]);
        _warnings.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("WEBHOOK_QUEUE_DIR=/hunter2", "the change feed is the queue")]
    [InlineData("WEBHOOK_QUEUE_LIMIT=9", "the change feed is the queue")]
    [InlineData("WEBHOOK_COLOUR=hunter2", "docs/operations/targets.md")]
    [InlineData("WEBHOOK_AUTH_TOKEN_OTHER=hunter2", "MINIO_NOTIFY_WEBHOOK_ENABLE with the same id")]
    [InlineData("MYSQL_ENABLE=on", "the types of targets are")]
    [InlineData("KAFKA_ENABLE=on", "brokers is required")]
    [InlineData("KAFKA_ENABLE=hunter2", "must be on or off")]
    public async Task A_variable_without_effect_is_a_warning_and_other_targets_stay(string variable, string reason)
    {
        (await ReadAsync("WEBHOOK_ENABLE=on", "WEBHOOK_ENDPOINT=http://a.test", variable)).ShouldHaveSingleItem();

        string warning = _warnings.ShouldHaveSingleItem();
        warning.ShouldStartWith($"MINIO_NOTIFY_{variable.Split('=')[0]} has no effect: ");
        warning.ShouldContain(reason);
        warning.ShouldNotContain("hunter2");
    }

    private async Task<string[]> ReadAsync(params string[] lines)
    {
        var variables = await MinioVariables.LoadAsync(
            lines.Select(line => line.Split('=', 2)).ToDictionary(pair => "MINIO_NOTIFY_" + pair[0], pair => pair[1]),
            CancellationToken.None);
        var reader = new MinioTargets(TargetTypes.All);
        var targets = reader.Read(variables, _warnings);
        _warnings.AddRange(UnsupportedVariables.Explain(variables, reader));
        return
        [
            .. targets.Select(one => $"{one.Name} {string.Join(' ', one.Shown.Select(p => $"{p.Key}={p.Value}"))}"),
        ];
    }
}
