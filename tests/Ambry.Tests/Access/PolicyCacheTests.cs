using System.Reflection;
using System.Runtime.CompilerServices;
using Ambry.Access;
using Ambry.Access.Policies;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Access;

public sealed class PolicyCacheTests
{
    private const string Any = """ "Action":"*","Resource":"*" """;

    [Theory]
    [InlineData(Any + ""","Condition":{"StringLike":{"aws:Referer":[#]}}""", "*?b*")]
    [InlineData(Any + ""","Condition":{"StringLike":{"s3:x-amz-acl":[#]}}""", "?*?*?*?*?*?*?*?")]
    [InlineData(Any + ""","Condition":{"StringEquals":{"aws:Referer":[#]}}""", "${A}${B}")]
    [InlineData(Any + ""","Condition":{"ArnLike":{"aws:SourceArn":[#]}}""", "*:*:*:*:*:*")]
    [InlineData(Any + ""","Condition":{"IpAddress":{"aws:SourceIp":[#]}}""", "::1")]
    [InlineData(""" "Action":"*","Resource":[#]""", "arn:aws:s3:::bucket/folder/*")]
    [InlineData(""" "Action":[#],"Resource":"*" """, "s3:*?")]
    public void A_policy_weighs_what_its_objects_take(string fields, string value)
    {
        var compiled = Read(fields.Replace("#", string.Join(',', Enumerable.Repeat($"\"{value}\"", 100)))).Read(null);

        ((double)compiled.Measure() / SizeOf(compiled, new(ReferenceEqualityComparer.Instance))).ShouldBeInRange(1, 2);
    }

    [Fact]
    public void Idle_policies_are_evicted_and_one_in_use_stays()
    {
        var cache = new PolicyCache(20_000);
        var (used, idle) = (Policy.Cached(cache, () => Read(Any)), Policy.Cached(cache, () => Read(Any)));
        for (int i = 0; i < 100; i++)
        {
            used.Read(null);
            Policy.Cached(cache, () => Read(Any));
            cache.SizeBytes.ShouldBeLessThanOrEqualTo(cache.BytesMax);
        }

        cache.Compilations.ShouldBe(0);
        idle.Read(null).Statements.ShouldHaveSingleItem();
        cache.Compilations.ShouldBe(1);
    }

    [Fact]
    public void A_request_cannot_compile_without_end()
    {
        var (cache, budget) = (new PolicyCache(1), new MatchBudget());
        Policy[] policies = [.. "ab".Select(_ => Policy.Cached(cache, () => Read(Any.PadRight(100_000))))];

        Enumerable.Range(0, 100).Select(i => policies[i % 2].Read(budget)).Count(_ => !budget.IsExceeded).ShouldBe(83);
    }

    private static Policy Read(string fields) => PolicyReader.Read(
        $$"""{"Version":"2012-10-17","Statement":[{"Effect":"Allow",{{fields}}}]}""", PolicyKind.Identity, null);

    /// <summary>Adds up the objects that a value refers to, by the layout of a 64-bit runtime.</summary>
    private static long SizeOf(object? value, HashSet<object> seen)
    {
        if (value?.GetType() is not { IsPrimitive: false } type || !seen.Add(value))
        {
            return 0;
        }

        var fields = type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
        (long own, IEnumerable<object?> parts) = value switch
        {
            string text => (22 + (2 * text.Length), []),
            Delegate call => (64, [call.Target]),
            Array items => (24 + (items.Length * WidthOf(type.GetElementType()!)), items.Cast<object?>()),
            _ => (16 + fields.Sum(one => WidthOf(one.FieldType)), fields.Select(one => one.GetValue(value))),
        };
        return (type.IsValueType ? 0 : (own + 7) / 8 * 8) + parts.Sum(part => SizeOf(part, seen));

        static int WidthOf(Type part) => RuntimeHelpers.SizeOf(part.TypeHandle);
    }
}
