using Ambry.Identity.Accounts;
using Ambry.Identity.External;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Ambry.Testing.Router;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Sessions;

/// <summary>
/// Gateways on the loopback that share a store in memory and a clock. The root account owns "bucket" with the object
/// "x"; a second account owns nothing.
/// </summary>
public abstract class SessionWorld : IAsyncLifetime
{
    private protected const string Number = "000000000000";
    private protected const string OtherNumber = "111122223333";
    private protected const string Denied = "403 AccessDenied";
    private protected const string Invalid = "400 InvalidToken";
    private protected const string Everything = "{'Effect':'Allow','Action':'*','Resource':'*'}";
    private protected const string Reading = "{'Effect':'Allow','Action':'s3:GetObject','Resource':'*'}";

    private protected static readonly Keys Root = new("AKIAROOT", "the-secret-of-the-root");
    private protected static readonly Keys Other = new("AKIAOTHER", "the-secret-of-the-other");

    private readonly List<TestGateway> _gateways = [];
    private readonly ModelMetadataStore _metadata = new(shardCount: 1, bucketShards: 0);
    private readonly ObjectStore _objects;

    private protected SessionWorld()
    {
        var ids = new RandomIdSource();
        var router = new InMemoryBlobRouter(ids, Time);
        _objects = new ObjectStore(_metadata, router, ids, Time, NullLogger<ObjectStore>.Instance);
    }

    private protected FakeTimeProvider Time { get; } = new(new DateTimeOffset(2026, 11, 23, 12, 0, 0, TimeSpan.Zero));

    private protected RecordingLogger Logger { get; } = new();

    private protected ISystemSettings Settings => _metadata.Settings;

    private protected UserService Users => new(Settings, _metadata, SecretSeal.None, Time);

    private protected TestGateway Gateway => _gateways[0];

    public virtual async Task InitializeAsync()
    {
        var other = new UserRecord("other", "Other", "", OtherNumber, Time.GetUtcNow());
        var key = new CredentialRecord(Other.AccessKey, Other.Secret, true, Time.GetUtcNow(), "") { UserId = other.Id };
        await Settings.PutAsync(other.SettingName, other.ToJson(), null, default);
        await Settings.PutAsync(key.SettingName, key.ToJson(), null, default);
        await StartGatewayAsync();
        (await Gateway.S3Async(Root, "PUT /bucket")).ShouldBe("200");
        (await Gateway.S3Async(Root, "PUT /bucket/x")).ShouldBe("200");
    }

    public virtual async Task DisposeAsync()
    {
        foreach (TestGateway gateway in _gateways)
        {
            await gateway.DisposeAsync();
        }
    }

    private protected static string Policy(params string[] statements) =>
        $"{{'Version':'2012-10-17','Statement':[{string.Join(',', statements)}]}}".Replace('\'', '"');

    /// <summary>A statement of a trust policy.</summary>
    private protected static string Trusting(string who, string when = "", string actions = "'sts:*'") =>
        $"{{'Effect':'Allow','Principal':{{'AWS':'{who}'}},'Action':[{actions}],'Condition':{{{when}}}}}";

    private protected static string RoleArn(string name) => $"arn:aws:iam::{Number}:role/{name}";

    private protected virtual IEnumerable<string> PrivateOrigins() => [];

    private protected async Task<TestGateway> StartGatewayAsync(
        KeyRing? ring = null, params ExternalProvider[] sources)
    {
        var gateway = new TestGateway(
            _objects, new SettingsLine(Settings, Time), new SecretSeal(ring, isAlone: false), Time);
        _gateways.Add(gateway);
        await gateway.StartAsync(Root, PrivateOrigins(), Logger, new() { Providers = sources });
        return gateway;
    }

    /// <summary>An IAM call of the root account that must succeed.</summary>
    private protected async Task<Reply> IamAsync(string action, params string[] parameters) =>
        (await Gateway.CallAsync(Root, "iam", action, parameters)).Succeeded();

    private protected Task<Reply> StsAsync(Keys? caller, string action, params string[] parameters) =>
        Gateway.CallAsync(caller, "sts", action, parameters);

    private protected Task<Reply> AssumeAsync(Keys caller, string role, params string[] parameters) =>
        StsAsync(caller, "AssumeRole", [$"RoleArn={RoleArn(role)}", "RoleSessionName=work", .. parameters]);

    private protected Task<string> ReadAsync(Keys caller) => Gateway.S3Async(caller, "GET /bucket/x");

    private protected Task<string> WriteAsync(Keys caller, string key = "y") =>
        Gateway.S3Async(caller, $"PUT /bucket/{key}");

    private protected async Task CreateRoleAsync(string name, string trust, params string[] rights)
    {
        await IamAsync(
            "CreateRole", $"RoleName={name}", $"AssumeRolePolicyDocument={Policy(trust)}", "MaxSessionDuration=7200");
        if (rights.Length > 0)
        {
            await SetRightsAsync(name, rights);
        }
    }

    private protected Task SetRightsAsync(string role, params string[] rights) =>
        IamAsync("PutRolePolicy", $"RoleName={role}", "PolicyName=p", $"PolicyDocument={Policy(rights)}");

    private protected async Task<Keys> CreateUserAsync(string name, string? rights, Keys? account = null)
    {
        Task<Reply> CallAsync(string action, params string[] more) =>
            Gateway.CallAsync(account ?? Root, "iam", action, [$"UserName={name}", .. more]);

        (await CallAsync("CreateUser")).Succeeded();
        if (rights is not null)
        {
            (await CallAsync("PutUserPolicy", "PolicyName=p", $"PolicyDocument={Policy(rights)}")).Succeeded();
        }

        return (await CallAsync("CreateAccessKey")).Keys;
    }
}
