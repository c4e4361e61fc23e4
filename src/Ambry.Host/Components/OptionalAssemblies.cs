using System.Reflection;
using System.Runtime.Loader;

namespace Ambry.Host.Components;

/// <summary>The assemblies that the embedded package leaves out. Stateless.</summary>
internal static class OptionalAssemblies
{
    /// <summary>A test runner may supply its own copy of a missing one, whose types are not the server's.</summary>
    public static bool Has(string name)
    {
        AssemblyLoadContext own = AssemblyLoadContext.GetLoadContext(typeof(OptionalAssemblies).Assembly)!;
        try
        {
            return AssemblyLoadContext.GetLoadContext(own.LoadFromAssemblyName(new AssemblyName(name))) == own;
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }
}
