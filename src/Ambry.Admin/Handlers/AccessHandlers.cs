using System.Globalization;
using Ambry.Access;
using Ambry.Admin.Api;
using Ambry.Gateway.Authorization;
using Ambry.Identity.AccessFile;

namespace Ambry.Admin.Handlers;

internal static class AccessHandlers
{
    public const string NoGateway = "this process is starting, or is not an S3 gateway";
    public const string NoIam = "IAM is served by gateways: this process is starting, or serves no S3 clients";

    public static readonly AdminHandler Explain = AdminHandler.Of(AccessApi.Explain, async (call, request) =>
    {
        AccessExplainer explainer = call.Process.OfGateway(node => node.S3, NoGateway).Explainer;
        if (ReadContext(request.Context) is not { } context)
        {
            return AccessApi.Explain.Malformed;
        }

        var question = new AccessQuestion(request.Principal, request.Action, request.Resource, context);
        (AccessExplanation? explanation, string? fault) = await explainer.ExplainAsync(question, call.Token);
        return explanation is null ? AdminError.Invalid(fault!) : explanation;
    });

    public static readonly AdminHandler ListAllowed = AdminHandler.Of(AccessApi.ListAllowed, async (call, request) =>
    {
        AccessExplainer explainer = call.Process.OfGateway(node => node.S3, NoGateway).Explainer;
        if (ReadContext(request.Context) is not { } context
            || !int.TryParse(request.Marker ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out int position))
        {
            return AccessApi.ListAllowed.Malformed;
        }

        (AllowedPrincipals? page, string? fault) =
            await explainer.ListAllowedAsync(request.Action, request.Resource, context, position, call.Token);
        return page is null ? AdminError.Invalid(fault!) : page;
    });

    public static readonly AdminHandler Plan =
        AdminHandler.Of(AccessApi.Plan, (call, file) => CompareAsync(call, file, applies: false));

    public static readonly AdminHandler Apply =
        AdminHandler.Of(AccessApi.Apply, (call, file) => CompareAsync(call, file, applies: true));

    private static ConditionValues? ReadContext(IReadOnlyList<string>? texts)
    {
        var pairs = (texts ?? []).Select(text => text.Split('=', 2)).ToList();
        return pairs.Exists(pair => pair is not [not "", _])
            ? null
            : pairs.GroupBy(pair => pair[0], pair => pair[1], StringComparer.OrdinalIgnoreCase)
                .Aggregate(ConditionValues.Empty, (all, values) => all.With(values.Key, [.. values]));
    }

    private static async Task<AdminResult<AccessChanges>> CompareAsync(
        AdminContext call, AccessFileRequest file, bool applies)
    {
        var service = new AccessFileService(call.Process.OfGateway(node => node.Iam, NoIam));
        if (file.Text.Length > AccessApi.FileBytesMax)
        {
            return AccessApi.Apply.Malformed;
        }

        try
        {
            AccessFileContent content = AccessFileReader.Read(file.Text, file.Secrets);
            List<FileChange> changes =
                await (applies ? service.ApplyAsync(content, call.Token) : service.PlanAsync(content, call.Token));
            call.Note = $"access file '{content.Name}', {changes.Count} change(s)";
            return new AccessChanges(
                [.. changes.Select(one => new AccessChange(one.Account, one.Verb, one.Kind, one.Name, one.Details))]);
        }
        catch (AccessFileException fault)
        {
            return AdminError.Invalid(fault.Message);
        }
    }
}
