using System.Reflection;
using System.Reflection.Emit;

namespace Ambry.Tests.Gateway.Presigned;

/// <summary>A text that code loads, or a method that it calls.</summary>
/// <param name="Type">The outermost type around the code.</param>
/// <param name="Text">For a call, the text that is loaded right before it, if any.</param>
internal sealed record CodeUse(Type Type, string? Text, MethodBase? Called);

/// <summary>Reads the IL of an assembly, so that a test also sees the branches that no request takes.</summary>
internal static class CompiledCode
{
    private const BindingFlags Declared = BindingFlags.DeclaredOnly | BindingFlags.Public | BindingFlags.NonPublic
        | BindingFlags.Instance | BindingFlags.Static;

    private static readonly Dictionary<short, OpCode> Codes = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value);

    public static IEnumerable<CodeUse> UsesOf(Assembly assembly) => assembly.GetTypes()
        .SelectMany(type => type.GetMethods(Declared).Concat<MethodBase>(type.GetConstructors(Declared)))
        .SelectMany(UsesOf);

    private static IEnumerable<CodeUse> UsesOf(MethodBase method)
    {
        var type = method.DeclaringType!;
        var il = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        string? before = null;
        for (var at = 0; at < il.Length;)
        {
            var code = Codes[il[at] == 0xFE ? (short)(0xFE00 | il[at + 1]) : il[at]];
            at += code.Size;
            var text = code == OpCodes.Ldstr ? method.Module.ResolveString(BitConverter.ToInt32(il, at)) : null;
            if (text is not null)
            {
                yield return new CodeUse(Outermost(type), text, Called: null);
            }
            else if (code.OperandType == OperandType.InlineMethod)
            {
                var called = method.Module.ResolveMethod(
                    BitConverter.ToInt32(il, at),
                    type.GetGenericArguments(),
                    method.IsGenericMethod ? method.GetGenericArguments() : null);
                yield return new CodeUse(Outermost(type), before, called);
            }

            before = text;
            at += OperandBytes(code, il, at);
        }
    }

    private static Type Outermost(Type type) => type.DeclaringType is { } outer ? Outermost(outer) : type;

    private static int OperandBytes(OpCode code, byte[] il, int at) => code.OperandType switch
    {
        OperandType.InlineNone => 0,
        OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
        OperandType.InlineVar => 2,
        OperandType.InlineI8 or OperandType.InlineR => 8,
        OperandType.InlineSwitch => 4 + (4 * BitConverter.ToInt32(il, at)),
        _ => 4,
    };
}
