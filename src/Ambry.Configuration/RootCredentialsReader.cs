using System.Collections.Frozen;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Configuration;

/// <summary>Parses credentials.json. Errors name the key and its line, never its value. Pure.</summary>
internal static partial class RootCredentialsReader
{
    /// <exception cref="FormatException">The file holds no usable key pair.</exception>
    public static RootCredentials Read(byte[] bytes)
    {
        using JsonFile file = JsonFile.Parse(bytes, out string fault) ?? throw new FormatException($"the file {fault}");
        if (file.Root.ValueKind != JsonValueKind.Object)
        {
            throw new FormatException("the file must hold one object with accessKey and secretKey");
        }

        string access = ReadKey(file, "accessKey", Require(file, "accessKey"), RootCredentials.AccessKeyLengthMin);
        string secret = ReadKey(file, "secretKey", Require(file, "secretKey"), RootCredentials.SecretKeyLengthMin);
        return new RootCredentials(access, secret, FromEnvironment: false)
        {
            Former = ReadFormer(file),
            NeedsJsonParser = SecretLine().Matches(Encoding.UTF8.GetString(bytes)) is not [var only]
                || only.Groups[1].Value != secret,
        };
    }

    /// <summary>Former pairs are listed by access key, so that a script finds only one "secretKey".</summary>
    private static FrozenDictionary<string, string> ReadFormer(JsonFile file)
    {
        if (Find(file, "former") is not { ValueKind: not JsonValueKind.Null } pairs)
        {
            return FrozenDictionary<string, string>.Empty;
        }

        if (pairs.ValueKind != JsonValueKind.Object)
        {
            throw Refuse(file, pairs, "former must be an object that maps access keys to their secrets");
        }

        var former = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (JsonProperty pair in pairs.EnumerateObject())
        {
            string access = pair.Name.Trim();
            if (access.Length < RootCredentials.AccessKeyLengthMin)
            {
                throw Refuse(file, pair.Value, "a former access key is too short");
            }

            string secret = ReadKey(file, "a former secret", pair.Value, RootCredentials.SecretKeyLengthMin);
            if (!former.TryAdd(access, secret))
            {
                throw Refuse(file, pair.Value, "a former access key is given twice");
            }
        }

        return former.ToFrozenDictionary();
    }

    private static string ReadKey(JsonFile file, string name, JsonElement value, int lengthMin) =>
        value.ValueKind == JsonValueKind.String && value.GetString()!.Trim() is var key && key.Length >= lengthMin
            ? key
            : throw Refuse(file, value, $"{name} must be a string of at least {lengthMin} characters");

    private static JsonElement Require(JsonFile file, string name)
    {
        if (Find(file, name) is { } value)
        {
            return value;
        }

        throw Spelling.FindNearest(name, file.Root.EnumerateObject().Select(member => member.Name)) is { } similar
            ? Refuse(file, file.Root.GetProperty(similar), $"{name} is missing; rename {similar}")
            : new FormatException($"{name} is missing");
    }

    /// <summary>Unknown keys are allowed, so case is ignored: otherwise "Former" would be dropped silently.</summary>
    private static JsonElement? Find(JsonFile file, string name) => file.Root.EnumerateObject()
        .Where(member => member.Name.Trim().Equals(name, StringComparison.OrdinalIgnoreCase)).ToList() switch
    {
        [] => null,
        [var only] => only.Value,
        [.., var last] => throw Refuse(file, last.Value, $"{name} is given twice"),
    };

    private static FormatException Refuse(JsonFile file, JsonElement at, string fault) =>
        new($"{fault} (line {file.LineOf(at)})");

    /// <summary>The pattern of the `sed` command in the banner.</summary>
    [GeneratedRegex("\"secretKey\" *: *\"([^\"]*)\"")]
    private static partial Regex SecretLine();
}
