using System.Text.RegularExpressions;
using Ambry.Access;
using Ambry.Admin;
using Ambry.Admin.Api;

namespace Ambry.Integration.Tests.Admin;

/// <summary>The rules that every declared operation keeps.</summary>
public sealed partial class AdminOperationsTests
{
    private static readonly AdminOperation[] All = [.. AdminCatalog.All.Select(entry => entry.Operation)];

    [Fact]
    public void Every_declaration_has_exactly_one_handler()
    {
        All.ShouldContain(AccountApi.Create);
        AdminHandler.FindAll().Select(handler => handler.Operation).ShouldBe(All, ignoreOrder: true);
    }

    [Fact]
    public void No_two_operations_share_a_route() =>
        All.Select(operation => Placeholder().Replace($"{operation}", "{}")).ShouldBeUnique();

    [Fact]
    public void Every_name_in_a_path_is_a_field_of_the_request()
    {
        foreach (AdminOperation operation in All)
        {
            operation.Fields.Count(field => field.Place == FieldPlace.Path)
                .ShouldBe(Placeholder().Count(operation.Template), $"{operation}");
        }
    }

    [Fact]
    public void An_action_has_the_prefix_and_one_right()
    {
        string[] names = [.. All.Select(operation => operation.Action).Distinct().Select(action => action.Name)];

        names.ShouldBeUnique();
        names.ShouldAllBe(name => name.StartsWith(OperatorAction.Prefix, StringComparison.Ordinal));
    }

    [Fact]
    public void Only_operators_change_anything_and_only_health_is_for_everybody()
    {
        foreach (AdminOperation operation in All)
        {
            bool isHealth = operation.Template.StartsWith("/health/", StringComparison.Ordinal);
            (operation.Action.Right == OperatorRight.None).ShouldBe(isHealth, operation.Template);
            if (operation.Method != "GET")
            {
                operation.Action.Right.ShouldBe(OperatorRight.Operate, operation.Template);
            }
        }
    }

    [Theory]
    [InlineData("/mapping/backup")]
    [InlineData("/disks/check")]
    [InlineData("/kms/export")]
    [InlineData("/buckets/{bucket}/find")]
    public void A_read_of_secrets_is_for_operators_alone(string path) =>
        All.Single(operation => operation.Template == path).Action.Right.ShouldBe(OperatorRight.Operate);

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex Placeholder();
}
