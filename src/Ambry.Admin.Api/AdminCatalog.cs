using System.Reflection;

namespace Ambry.Admin.Api;

/// <summary>All declared operations. They are found by reflection, so that no list has to name a new one.</summary>
public static class AdminCatalog
{
    /// <summary>By area, which is the declaring class without "Api", then in the order of declaration.</summary>
    public static readonly IReadOnlyList<(string Area, string Name, AdminOperation Operation)> All =
    [
        .. from type in typeof(AdminCatalog).Assembly.GetExportedTypes()
           from member in type.GetFields(BindingFlags.Public | BindingFlags.Static)
           where member.FieldType.IsAssignableTo(typeof(AdminOperation))
           orderby type.Name, member.MetadataToken
           select (type.Name[..^"Api".Length], member.Name, (AdminOperation)member.GetValue(null)!),
    ];
}
