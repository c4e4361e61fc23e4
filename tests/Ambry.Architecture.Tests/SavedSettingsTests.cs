using System.Reflection;
using System.Text.RegularExpressions;
using Ambry.Backup.Settings;
using Ambry.Metadata;
using Ambry.Objects;
using Shouldly;
using Xunit;

namespace Ambry.Architecture.Tests;

/// <summary>A new setting needs a row in <see cref="SettingTable"/>, which says whether a backup saves it.</summary>
public sealed partial class SavedSettingsTests
{
    [Fact]
    public void Every_setting_of_a_bucket_is_declared()
    {
        string[] names =
        [
            .. from type in new[] { typeof(BucketSettingNames), typeof(BucketSettings) }
               from field in type.GetFields(BindingFlags.Public | BindingFlags.Static)
               where field.IsLiteral && field.FieldType == typeof(string)
               select (string)field.GetRawConstantValue()!,
        ];

        names.Length.ShouldBeGreaterThan(20);
        names.Where(name => SettingTable.FindOfBucket(name) == SettingUse.Undeclared).ShouldBeEmpty();
    }

    [Fact]
    public void Every_setting_in_the_formats_or_in_a_constant_is_declared()
    {
        string formats = File.ReadAllText(Path.Join(Repository.Root, "docs/formats.md"));
        var inTables = Table().Matches(formats).SelectMany(table => FirstCell().Matches(table.Value));
        var inCode = Repository.CodeFiles().Where(file => Repository.Relative(file).StartsWith("src/"))
            .SelectMany(file => Constant().Matches(File.ReadAllText(file)));
        string[] names =
            [.. Sentence().Matches(formats).Concat(inTables).Concat(inCode).Select(one => one.Groups["name"].Value)];

        names.Length.ShouldBeGreaterThan(100);

        // Each kind of outbound secret has its own row.
        names.Except(["outbound-secret/NAME"])
            .Where(name => SettingTable.FindOfStore(name).Use == SettingUse.Undeclared
                && SettingTable.FindOfBucket(name) == SettingUse.Undeclared).ShouldBeEmpty();
    }

    [GeneratedRegex(@"\bsettings?\s+\[?`(?<name>[a-z][^`]*)`")]
    private static partial Regex Sentence();

    [GeneratedRegex(@"^\| [Ss]etting\b.*\n(\|.*\n)+", RegexOptions.Multiline)]
    private static partial Regex Table();

    [GeneratedRegex(@"^\| `(?<name>[a-z][^`]*)`", RegexOptions.Multiline)]
    private static partial Regex FirstCell();

    [GeneratedRegex(@"const string (SettingName|\w+Setting) = ""(?<name>[^""]+)"";")]
    private static partial Regex Constant();
}
