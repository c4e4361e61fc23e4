using Ambry.Admin.Api;
using Ambry.Gateway.Scanning;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Admin.Handlers;

internal static class ScanHandlers
{
    public static readonly AdminHandler Status = AdminHandler.Of<NoRequest, ScanStatus>(
        ScanApi.Status,
        async (call, _) =>
        {
            Scanners scanners = ScannersOf(call);
            var rules = new List<BucketScanRule>();
            foreach (BucketRecord bucket in await call.Process.Store.ListBucketsAsync(call.Token))
            {
                if (await FindRuleAsync(call, bucket) is { } rule)
                {
                    rules.Add(rule);
                }
            }

            var probes = NamesOf(call).Union(rules.Select(rule => rule.Scanner))
                .Select(name => ProbeAsync(scanners, name, call.Token));
            return new ScanStatus(await Task.WhenAll(probes), rules);
        });

    public static readonly AdminHandler Get = AdminHandler.Of<BucketScanRequest, BucketScan>(
        ScanApi.Get,
        async (call, request) =>
        {
            Scanners scanners = ScannersOf(call);
            BucketScanRule? rule = await FindRuleAsync(call, await call.RequireBucketAsync(request.Bucket));
            ScannerDefect? defect = scanners.Defects.FirstOrDefault(one => one.Scanner == rule?.Scanner);
            return new BucketScan(NamesOf(call), scanners.Options.BytesMax, rule, defect?.Text);
        });

    public static readonly AdminHandler Enable = AdminHandler.Of(ScanApi.Enable, async (call, request) =>
    {
        string[] names = NamesOf(call);
        if (!names.Contains(request.Scanner))
        {
            return AdminError.Invalid(names is []
                ? "this gateway has no scanner; start it with --scanner NAME=URL"
                : $"the scanner must be one of {string.Join(", ", names)}");
        }

        await SetAsync(call, request.Bucket, new(request.Scanner, request.AcceptUnavailable, request.AcceptTooLarge));
        return new TextLine($"{request.Bucket}: {request.Scanner} checks new uploads");
    });

    public static readonly AdminHandler Disable = AdminHandler.Of<BucketScanRequest, TextLine>(
        ScanApi.Disable,
        async (call, request) =>
        {
            await SetAsync(call, request.Bucket, rule: null);
            return new TextLine($"{request.Bucket}: uploads are not checked");
        });

    private static async Task<ScannerLine> ProbeAsync(Scanners scanners, string name, CancellationToken token)
    {
        string? text = await scanners.ProbeAsync(name, token);
        return scanners.Defects.Any(one => one.IsAdvice && (one.Scanner, one.Text) == (name, text))
            ? new ScannerLine(name, Warning: text)
            : new ScannerLine(name, text);
    }

    private static Scanners ScannersOf(AdminContext call) =>
        call.Process.OfGateway(node => node.Scanners, "no scanners here: this process is no gateway");

    private static string[] NamesOf(AdminContext call) =>
        [.. ScannersOf(call).Options.Scanners.Select(scanner => scanner.Name)];

    private static BucketOperations BucketsOf(AdminContext call) => new(call.Process.Store, call.Process.Time);

    private static async Task<BucketScanRule?> FindRuleAsync(AdminContext call, BucketRecord bucket) =>
        await ScanRule.FindAsync(BucketsOf(call), bucket, call.Token) is { } rule
            ? new(bucket.Name, rule.Scanner, rule.AcceptUnavailable, rule.AcceptTooLarge)
            : null;

    private static async Task SetAsync(AdminContext call, string name, ScanRule? rule)
    {
        BucketRef bucket = (await call.RequireBucketAsync(name)).Ref;
        var set = await BucketsOf(call)
            .SetBucketSettingAsync(bucket, BucketSettingNames.Scan, rule?.Encode(), call.Token);
        ObjectError error = set.Error == ObjectError.None && rule is null
            ? await FormerChecks.ForgetAsync(BucketsOf(call), name, call.Token)
            : set.Error;
        if (error != ObjectError.None)
        {
            throw new AdminException(BucketCalls.ToError(name, error));
        }
    }
}
