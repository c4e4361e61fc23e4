using System.Text;
using Ambry.Admin.Api;
using Ambry.Admin.Handlers;
using Ambry.Configuration;
using Ambry.Feed;
using Ambry.Feed.Targets;
using Ambry.Metadata.Feed;

namespace Ambry.Admin.Minio;

/// <summary>
/// `mc admin config` for the targets of events. It changes only the targets that it has made, applies at once, and
/// never shows a secret.
/// </summary>
internal static class MinioConfig
{
    private const string Action = "ConfigUpdate";
    private const int NoteLengthMax = 1024;

    public static readonly MinioOperation[] Operations =
    [
        new("PUT set-config-kv", Action, call => SetAsync(call, isWhole: false)),
        new("PUT config", Action, call => SetAsync(call, isWhole: true)),
        new("DELETE del-config-kv", Action, ResetAsync),
        new("GET get-config-kv", Action, GetAsync) { IsSealed = true },
        new("GET config", Action, ExportAsync) { IsSealed = true },
        new("GET help-config-kv", Action, call => Task.FromResult<object?>(Help(call))),
    ];

    private static IEnumerable<TargetType> TypesOf(MinioCall call) =>
        new MinioTargets(call.Targets.Services.Options.Types).Types;

    private static async Task<ConfigLine[]> ReadLinesAsync(MinioCall call)
    {
        call.Authorize();
        ConfigLine[] lines = ConfigLine.ParseAll(Encoding.UTF8.GetString(await call.OpenAsync()), TypesOf(call));
        if (lines.Length > FeedReader.CountMax || lines.DistinctBy(line => line.Name).Count() < lines.Length)
        {
            throw ConfigLine.Error($"Name at most {FeedReader.CountMax} targets, and each once.");
        }

        call.Note = string.Join(' ', lines.Select(line => line.Label));
        call.ResponseHeaders["x-minio-config-applied"] = "true";
        return lines;
    }

    /// <summary>Checks all lines before it stores the first.</summary>
    /// <param name="isWhole">Whether the lines replace all targets and all their keys.</param>
    private static async Task<object?> SetAsync(MinioCall call, bool isWhole)
    {
        ConfigLine[] lines = await ReadLinesAsync(call);
        List<Entry> changed = [];
        foreach (ConfigLine line in lines)
        {
            var values = line.ReadValues();
            bool isOn = Checked(() => new TargetSettings(values).IsOn(ConfigLine.Enable, absent: true));
            values.Remove(ConfigLine.Enable);
            Entry? former = await FindAsync(call, line);
            if (isOn || former is not null || line.Type.Settings.Any(
                one => one.IsRequired && values.GetValueOrDefault(one.Name) is { Length: > 0 }))
            {
                changed.Add(await MergeAsync(call, line, former, values, keepsOthers: !isWhole) with { IsOn = isOn });
            }
        }

        foreach (Entry entry in changed)
        {
            await StoreAsync(call, entry);
        }

        var others = (await ListAsync(call)).Where(one => isWhole && one.Target.Minio is not null);
        foreach (Entry gone in others.ExceptBy(lines.Select(line => line.Name), one => one.Target.Name))
        {
            await RemoveAsync(call, gone);
        }

        return null;
    }

    private static async Task<object?> ResetAsync(MinioCall call)
    {
        foreach (ConfigLine line in await ReadLinesAsync(call))
        {
            string[] keys = line.Rest.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (!keys.All(line.IsKnown))
            {
                throw ConfigLine.Error($"Name only keys of {ConfigLine.SubsystemOf(line.Type)}, without values.");
            }

            if (await FindAsync(call, line) is not { } former)
            {
                if (line.Id is not (null or MinioTargets.DefaultId))
                {
                    throw MinioErrors.Of("XMinioConfigNotFoundError", 404, $"{line.Label} does not exist.");
                }
            }
            else if (keys is [])
            {
                await RemoveAsync(call, former);
            }
            else
            {
                var cleared = keys.Distinct().ToDictionary(key => key, _ => "");
                Entry next = await MergeAsync(call, line, former, cleared, keepsOthers: true);
                await StoreAsync(call, next with { IsOn = former.IsOn && !keys.Contains(ConfigLine.Enable) });
            }
        }

        return null;
    }

    /// <summary>A value as `get` shows it stands for the stored one. No stored secret goes to another server.</summary>
    private static async Task<Entry> MergeAsync(
        MinioCall call, ConfigLine line, Entry? former, Dictionary<string, string> given, bool keepsOthers)
    {
        FeedServices feed = call.Targets.Services;
        TargetSettings? stored = former is null
            ? null
            : await (former.IsOn ? feed.Catalog : feed.Catalog.Disabled).OpenAsync(former.Target, call.Token);
        var kept = (stored?.Values.Concat(former!.Target.Minio!.Notes) ?? []).Where(pair =>
            given.TryGetValue(pair.Key, out string? value)
                ? value == former!.Target.Shown.GetValueOrDefault(pair.Key)
                : keepsOthers).ToDictionary();
        var isSetting = kept.UnionBy(given, pair => pair.Key).Where(pair => pair.Value is not "")
            .ToLookup(pair => line.IsSetting(pair.Key));
        if (isSetting[true].FirstOrDefault(pair => pair.Value is TargetDefinition.Hidden or [.., '/', '…']).Key
            is { } key)
        {
            throw ConfigLine.Error($"{line.Label} has a placeholder for {key}. Give the real value.");
        }

        if (isSetting[false].Any(pair => pair.Value.Length > NoteLengthMax))
        {
            throw ConfigLine.Error($"A comment has at most {NoteLengthMax} characters.");
        }

        var settings = new TargetSettings(isSetting[true].ToDictionary()) { IsOfMinio = true };
        var servers = Checked(() => settings.Check(line.Type));
        if (line.Type.Settings.FirstOrDefault(one => one.IsSecret && kept.ContainsKey(one.Name)) is { } secret
            && servers.Except(Checked(() => stored!.Check(line.Type))).Any())
        {
            throw ConfigLine.Error($"{line.Label} gets another server, so give its {secret.Name} again.");
        }

        var request = new PutTargetRequest(line.Name, line.Type.Name, settings.Values);
        TargetDefinition target = await TargetHandlers.CheckAsync(feed, request, settings, call.Token);
        return new(line, target with { Minio = new() { Notes = isSetting[false].ToDictionary() } }, true, settings);
    }

    private static T Checked<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (FormatException fault)
        {
            throw ConfigLine.Error(fault.Message);
        }
    }

    /// <summary>The new place is written first. After an interruption, the running target counts.</summary>
    private static async Task StoreAsync(MinioCall call, Entry entry)
    {
        var (feed, name) = (call.Targets.Services, entry.Target.Name);
        if (entry.IsOn)
        {
            await call.DefineAsync(entry.Target, entry.Settings!, await feed.Catalog.FindAsync(name, call.Token));
            await feed.Catalog.Disabled.RemoveAsync(name, call.Token);
            return;
        }

        var target = entry.Target with { Revision = feed.Ids.NextId() };
        await feed.Catalog.Disabled.PutAsync(target, entry.Settings!, call.Token);
        await feed.RemoveTargetAsync(name, call.Token);
    }

    private static async Task RemoveAsync(MinioCall call, Entry entry)
    {
        await call.Targets.Services.Catalog.Disabled.RemoveAsync(entry.Target.Name, call.Token);
        await call.Targets.Services.RemoveTargetAsync(entry.Target.Name, call.Token);
    }

    /// <summary>An operator's target answers to the same ARN, so it is neither changed nor hidden.</summary>
    private static async Task<Entry?> FindAsync(MinioCall call, ConfigLine line)
    {
        TargetCatalog catalog = call.Targets.Services.Catalog;
        TargetDefinition? running = await catalog.FindAsync(line.Name, call.Token);
        if (running is { Minio: null } || (running is null
            && (await catalog.FindAsync(line.Id ?? MinioTargets.DefaultId, call.Token))?.Type == line.Type.Name))
        {
            string owner = running?.Variables is null ? "`ambryctl target`" : "the server's variables";
            throw ConfigLine.Error($"{line.Label} is defined by {owner}. Change it there.");
        }

        return (running ?? await catalog.Disabled.FindAsync(line.Name, call.Token)) is { } target
            ? new(line, target, IsOn: running is not null)
            : null;
    }

    private static async Task<IEnumerable<Entry>> ListAsync(MinioCall call)
    {
        TargetCatalog catalog = call.Targets.Services.Catalog;
        var running = await catalog.ListAsync(call.Token);
        return from target in running.UnionBy(await catalog.Disabled.ListAsync(call.Token), one => one.Name)
               join type in TypesOf(call) on target.Type equals type.Name
               let id = target.IsOfMinio ? target.Name[(type.Name.Length + 1)..] : target.Name
               select new Entry(new(type, id, ""), target, running.Contains(target));
    }

    private static async Task<object?> GetAsync(MinioCall call)
    {
        call.Authorize();
        var line = ConfigLine.Parse(call["key"], TypesOf(call));
        List<Entry> found =
            [.. (await ListAsync(call)).Where(one => one.Line == line with { Id = line.Id ?? one.Line.Id, Rest = "" })];
        if (line.Id is null or MinioTargets.DefaultId && !found.Exists(one => one.Line.Id == MinioTargets.DefaultId))
        {
            found.Insert(0, new(line, new("", "", default, new Dictionary<string, string>()), IsOn: false));
        }

        return found is []
            ? throw ConfigLine.Error($"There is no target {line.Label}.")
            : Encoding.UTF8.GetBytes(string.Concat(found.Select(one => $"{one.Text}\n")));
    }

    /// <summary>The targets that an import could not set are comments.</summary>
    private static async Task<object?> ExportAsync(MinioCall call)
    {
        call.Authorize();
        return Encoding.UTF8.GetBytes(
            "# Secrets and the paths of URLs are hidden. An import keeps the stored ones.\n" + string.Concat(
                (await ListAsync(call)).Select(one => $"{(one.Target.Minio is null ? "# " : "")}{one.Text}\n")));
    }

    private static object Help(MinioCall call)
    {
        call.Authorize();
        TargetType? kind = call["subSys"] is "" ? null : ConfigLine.Parse(call["subSys"], TypesOf(call)).Type;
        var keys = kind?.AllSettings.Prepend(new(ConfigLine.Enable, "Whether the target runs. By default on."))
            ?? TypesOf(call).Select(type => new TargetSetting(ConfigLine.SubsystemOf(type), MeaningOf(type)));
        keys = keys.Where(one => call["key"] is "" || one.Name == call["key"]);
        return !keys.Any() ? throw ConfigLine.Error("There is no such key.") : new
        {
            subSys = kind is null ? "" : ConfigLine.SubsystemOf(kind),
            description = kind is null ? "" : MeaningOf(kind),
            multipleTargets = kind is not null,
            keysHelp = keys.Select(one => new
            {
                key = kind is not null && call.All("env") is [_] ? MinioTargets.VariableOf(kind, one) : one.Name,
                type = kind is null ? "" : one.Name == ConfigLine.Enable ? "on|off" : "string",
                description = one.Meaning,
                optional = !one.IsRequired,
                multipleTargets = kind is null,
            }),
        };

        static string MeaningOf(TargetType type) => $"sends bucket events to {type.Name} targets";
    }

    /// <param name="Settings">Null unless the entry is to be stored.</param>
    private sealed record Entry(ConfigLine Line, TargetDefinition Target, bool IsOn, TargetSettings? Settings = null)
    {
        public string Text => Line.Format(Line.Type.Settings.Select(one => one.Name).Union(Target.Shown.Keys)
            .Select(key => KeyValuePair.Create(key, Target.Shown.GetValueOrDefault(key, "")))
            .Concat(Target.Minio?.Notes.AsEnumerable() ?? [])
            .Prepend(new(ConfigLine.Enable, "off")).Skip(IsOn ? 1 : 0));
    }
}
