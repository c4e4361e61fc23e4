using System.Reflection;
using System.Runtime.Loader;
using System.Text;
using Ambry.Feed.Brokers;
using Ambry.Feed.Brokers.Settings;
using Ambry.Feed.Targets;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Feed;

public sealed class BrokerSettingsTests
{
    private const string Secret = "hunter2";

    public static TheoryData<string, string, string> Valid => new()
    {
        { "kafka", "brokers=a.test, b.test:1|topic=t|sasl_username=u|sasl_password=hunter2", "a.test:9092 b.test:1" },
        { "amqp", "url=amqp://u:hunter2@a.test/%2F|exchange=e", "a.test:5672" },
        { "amqp", "url=amqps://a.test|routing_key=q", "a.test:5671" },
        { "nats", "address=a.test|subject=a.b|token=hunter2|jetstream=on", "a.test:4222" },
        { "mqtt", "broker=tcp://a.test|topic=a/b|username=u|password=hunter2", "a.test:1883" },
        { "mqtt", "broker=tcps://a.test|topic=a/b|qos=2", "a.test:8883" },
        { "redis", "address=[::1]:7|key=k|format=ACCESS|password=hunter2", "::1:7" },
        { "postgresql", "connection_string=host=a.test password=hunter2|table=t", "a.test:5432" },
    };

    [Theory]
    [MemberData(nameof(Valid))]
    public void Valid_settings_name_their_servers_and_show_no_secret(string type, string text, string servers)
    {
        string.Join(' ', Parse(text).Check(TypeOf(type)).Select(one => $"{one.Host}:{one.Port}")).ShouldBe(servers);
        TargetDefinition.Of("n", TypeOf(type), Parse(text)).Shown.Values.ShouldAllBe(value => !value.Contains(Secret));
    }

    [Theory]
    [MemberData(nameof(Valid))]
    public void Checking_settings_loads_no_client_library(string type, string text, string servers)
    {
        var context = new RecordingContext();
        var types = (IReadOnlyList<TargetType>)context.LoadFromAssemblyPath(typeof(BrokerTypes).Assembly.Location)
            .GetType(typeof(BrokerTypes).FullName!)!.GetField(nameof(BrokerTypes.All))!.GetValue(null)!;

        Parse(text).Check(types.Single(one => one.Name == type)).Count.ShouldBe(servers.Split(' ').Length);

        context.Requested.Where(name => name != "Ambry.Feed")
            .ShouldAllBe(name => name.StartsWith("System", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("kafka", "brokers=u:hunter2@a.test|topic=t", "brokers")]
    [InlineData("kafka", "brokers=a.test|topic=a b", "topic")]
    [InlineData("kafka", "brokers=a.test|topic=t|sasl=on|sasl_password=hunter2", "sasl_username")]
    [InlineData("kafka", "brokers=a.test|topic=t|client_tls_cert=c.pem", "need TLS")]
    [InlineData("amqp", "url=http://u:hunter2@a.test|exchange=e", "url")]
    [InlineData("amqp", "url=amqp://u:hunter2@a.test", "exchange or routing_key")]
    [InlineData("nats", "address=a.test|subject=a.>", "subject")]
    [InlineData("nats", "address=a.test|subject=a b", "subject")]
    [InlineData("mqtt", "broker=tcp://u:hunter2@a.test|topic=t", "broker")]
    [InlineData("mqtt", "broker=tcp://a.test|topic=a/#", "topic")]
    [InlineData("mqtt", "broker=tcp://a.test|topic=t|qos=3", "qos")]
    [InlineData("redis", "address=a.test|key=k|format=list", "format")]
    [InlineData("postgresql", "connection_string=host=a.test|table=t; DROP TABLE u", "table")]
    [InlineData("postgresql", "connection_string=password='hunter2|table=t", "connection_string")]
    [InlineData("postgresql", "connection_string=password=a hunter2=b|table=t", "keywords")]
    [InlineData("postgresql", "connection_string=postgres://u:hunter2/x@a.test/d|table=t", "connection_string")]
    [InlineData("postgresql", "connection_string=host=a.test,b.test|table=t", "one host")]
    public void A_fault_names_the_setting_and_no_secret(string type, string text, string expected)
    {
        string fault = Should.Throw<FormatException>(() => Parse(text).Check(TypeOf(type))).Message;

        fault.ShouldContain(expected);
        fault.ShouldNotContain(Secret);
    }

    [Theory]
    [InlineData(@"host=a.test port = 7 user=u password='p\'@ ;' dbname=d sslmode=require")]
    [InlineData(@"host=a.test port=7 user='u' password=p'@\ ; dbname=d sslmode=require ")]
    [InlineData("postgres://u:p'%40%20;@a.test:7/d?sslmode=require")]
    [InlineData("postgresql:///d?host=a.test&port=7&user=u&password=p'%40%20;&sslmode=require")]
    public void Both_forms_of_a_connection_string_give_the_same_values(string text)
    {
        var parsed = new PostgresConnectionString(text);

        (parsed.Server.Host, parsed.Server.Port, parsed.SslMode).ShouldBe(("a.test", 7, "require"));
        new[] { parsed["user"], parsed["password"], parsed["dbname"] }.ShouldBe(["u", "p'@ ;", "d"]);
    }

    [Theory]
    [InlineData("Events", "\"events\"")]
    [InlineData("s3.\"My; events\"", "\"s3\".\"My; events\"")]
    public void A_table_is_named_as_in_sql(string table, string quoted) =>
        new PostgresSettings(Parse($"connection_string=host=a.test|table={table}")).Table.ShouldBe(quoted);

    [Fact]
    public void Stored_values_have_the_layout_of_minio()
    {
        byte[] body = """{"Key":"b/k","Records":[1]}"""u8.ToArray();
        var message = new EventMessage("1", "s3:ObjectCreated:Put", "b/k", DateTimeOffset.UnixEpoch, body);

        Encoding.UTF8.GetString(EventRecords.ToValue(message)).ShouldBe("""{"Records":[1]}""");
        Encoding.UTF8.GetString(EventRecords.ToListEntry(message))
            .ShouldBe("""[{"Event":[1],"EventTime":"1970-01-01T00:00:00.000Z"}]""");
    }

    [Fact]
    public async Task A_fault_of_a_library_loses_the_secret_that_it_quotes()
    {
        var fault = await Should.ThrowAsync<IOException>(() => BrokerConnection.OpenAsync(
            "P", [null, Secret], () => throw new TimeoutException("No login.", new IOException($"Bad {Secret}."))));

        fault.GetBaseException().Message.ShouldBe("No login. Bad (secret).");
    }

    private static TargetType TypeOf(string name) => BrokerTypes.All.Single(type => type.Name == name);

    private static TargetSettings Parse(string text) =>
        new(text.Split('|').Select(pair => pair.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]));

    private sealed class RecordingContext : AssemblyLoadContext
    {
        public List<string> Requested { get; } = [];

        protected override Assembly? Load(AssemblyName assemblyName)
        {
            Requested.Add(assemblyName.Name!);
            return null;
        }
    }
}
