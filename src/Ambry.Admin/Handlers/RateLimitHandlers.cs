using System.Globalization;
using Ambry.Admin.Api;
using Ambry.Admin.Api.Operations;
using Ambry.Configuration;
using Ambry.Gateway.Limits;
using Ambry.Identity.Iam;
using Ambry.Identity.People;
using Ambry.Metadata;

namespace Ambry.Admin.Handlers;

internal static class RateLimitHandlers
{
    private const string NoGateway = "no S3 gateway here: ask a process with one";

    /// <summary>A slower transfer would hold its buffer for longer than others wait for one.</summary>
    private const long BytesMin = 16 * 1024;

    public static readonly AdminHandler List = AdminHandler.Of(RateLimitApi.List, async (call, _) =>
    {
        List<ListedRateLimit> limits = [];
        foreach (RateRule rule in Read(await IamOf(call).Settings.FindAsync(RateRule.SettingName, call.Token)))
        {
            string? name = await FindNameAsync(call, rule);
            limits.Add(new(
                rule.Scope, name ?? rule.Name, rule.Requests, rule.UploadBytes, rule.DownloadBytes, name is not null));
        }

        return new RateLimitList([.. limits.OrderBy(one => $"{one.Scope} {one.Name}", StringComparer.Ordinal)]);
    });

    public static readonly AdminHandler Set = Of(RateLimitApi.Set, async (call, request) =>
    {
        RateRule rule = Parse(request) ?? throw new AdminException(RateLimitApi.Set.Malformed);
        if (rule.Scope == RateRule.User)
        {
            rule = rule with { Name = await AdmitAsync(call, rule.Name) };
        }

        string id = await FindIdAsync(call, rule.Scope, rule.Name)
            ?? throw new AdminException(AdminError.NotFound($"there is no {rule.Scope} {rule.Name}"));
        await ChangeAsync(call, rules => Without(call, rules, rule.Scope, rule.Name, id)
            is { Length: < RateRule.CountMax } rest
            ? [.. rest, rule with { Id = id }]
            : throw new AdminException(AdminError.Conflict($"a store has at most {RateRule.CountMax} rate limits")));
        call.Note = $"{rule.Scope} {rule.Name}: requests {(object?)rule.Requests ?? "unlimited"}, "
            + $"upload {Show(rule.UploadBytes)}, download {Show(rule.DownloadBytes)}";
        return new TextLine($"{call.Note}, each a second at every gateway");
    });

    public static readonly AdminHandler Remove = Of(RateLimitApi.Remove, async (call, request) =>
    {
        (string scope, string name) = request is { Scope: not null, Name: not null }
            ? request
            : throw new AdminException(AdminError.Invalid("give the scope and the name"));
        string? id = await FindIdAsync(call, scope, name);
        await ChangeAsync(call, rules => Without(call, rules, scope, name, id) is var rest && rest.Length < rules.Length
            ? rest
            : throw new AdminException(AdminError.NotFound($"the {scope} {name} has no rate limit")));
        return new TextLine(call.Note = $"{scope} {name}: unlimited");
    });

    private static AdminHandler Of<TRequest>(
        AdminOperation<TRequest, TextLine> operation, Func<AdminContext, TRequest, Task<TextLine>> run)
        where TRequest : class => PeopleHandlers.Of(operation, (call, _, request) => run(call, request), NoGateway);

    /// <summary>A rule needs a stored person. Returns its name, and that of a local user as typed.</summary>
    private static async Task<string> AdmitAsync(AdminContext call, string name)
    {
        var people = new PersonResolver(IamOf(call));
        Person found = await people.FindOneAsync(name, call.Token)
            ?? throw IamErrors.NoSuchEntity($"there is no user {name}{people.DescribeNearest(name)}");
        return found.Identity is null && !IamArn.IsArn(name) ? name
            : (await people.AdmitAsync(found, call.Token))?.Name
                ?? throw IamErrors.NoSuchEntity($"{found.Name} has no policy, or the directory refuses that person");
    }

    private static IamServices IamOf(AdminContext call) =>
        call.Process.OfGateway(node => node.S3 is null ? null : node.Iam, NoGateway);

    private static string Show(long? bytes) => bytes is { } rate ? Quantity.Format(rate) : "unlimited";

    private static RateRule[] Read(Setting? stored) => RateRule.TryRead(stored)
        ?? throw new AdminException(AdminError.Conflict("this release cannot read the stored rate limits"));

    /// <summary>By name, only the rule of a user or account that is gone goes: a renamed user keeps its own.</summary>
    private static RateRule[] Without(AdminContext call, RateRule[] rules, string scope, string name, string? id) =>
    [
        .. rules.Where(rule =>
            rule.Scope != scope || !(rule.Id == id || (rule.Name == name && FindIdentity(call, rule) is null))),
    ];

    private static RateRule? Parse(SetRateLimitRequest request)
    {
        long? requests = request.Requests is null ? null
            : int.TryParse(request.Requests.Trim(), NumberStyles.None, null, out int count) ? count
            : 0;
        (long? upload, long? download) = (ParseBytes(request.Upload), ParseBytes(request.Download));
        return request.Scope is RateRule.Key or RateRule.User or RateRule.Account or RateRule.Bucket
            && request.Name is { Length: > 0 } && (requests ?? upload ?? download) is not null
            && !(requests < 1 || upload < BytesMin || download < BytesMin)
                ? new RateRule(request.Scope, request.Name, Id: "", requests, upload, download)
                : null;

        static long? ParseBytes(string? text) => text is null ? null
            : Quantity.TryParseBytes(text.Trim(), out long bytes) ? bytes
            : throw new AdminException(
                AdminError.Invalid($"'{text}' is no size; write a whole number and a unit, such as 1536KiB"));
    }

    private static async Task<string?> FindIdAsync(AdminContext call, string scope, string name)
    {
        (IamServices iam, CancellationToken token) = (IamOf(call), call.Token);
        return scope switch
        {
            RateRule.Key when iam.Keys.IsConfigured(name) => name,
            RateRule.Key => (await iam.Credentials.FindAsync(name, token))?.AccessKey,
            RateRule.Bucket => (await call.Process.Store.FindBucketAsync(name, token))?.Name,
            RateRule.Account => (await iam.FindAccountAsync(name, token))?.Number,
            RateRule.User =>
                PersonNames.Choose(await new PersonResolver(iam).FindStoredAsync(name, token), name)?.User.Id,
            _ => null,
        };
    }

    /// <summary>The present name of a rule's subject; null if it is gone.</summary>
    private static async Task<string?> FindNameAsync(AdminContext call, RateRule rule) =>
        rule.Scope is RateRule.User or RateRule.Account
            ? FindIdentity(call, rule)
            : await FindIdAsync(call, rule.Scope, rule.Name);

    private static string? FindIdentity(AdminContext call, RateRule rule)
    {
        IamDirectory directory = IamOf(call).Keys.Iam;
        string prefix = rule.Name[..(rule.Name.IndexOf('/') + 1)];
        return rule.Scope switch
        {
            RateRule.Account when directory.FindAccountByNumber(rule.Id) is not null => rule.Name,
            RateRule.User when directory.FindNamedAccount(PersonNames.AccountOf(rule.Name))?.FindPersonById(rule.Id)
                is { } person => person.Identity is null ? prefix + person.User.Name : person.Name,
            _ => null,
        };
    }

    private static async Task ChangeAsync(AdminContext call, Func<RateRule[], RateRule[]> change)
    {
        ISystemSettings settings = IamOf(call).Settings;
        MetadataError error =
            await settings.UpdateAsync(RateRule.SettingName, old => RateRule.Write(change(Read(old))), call.Token);
        if (error != MetadataError.None)
        {
            throw new AdminException(AdminError.Unavailable($"the metadata store did not confirm the change: {error}"));
        }

        call.Process.Node.S3!.RateLimits!.Take(await settings.FindAsync(RateRule.SettingName, call.Token));
    }
}
