namespace Ambry.Integration.Tests.Losses;

/// <summary>
/// Removes, empties and rolls back every file and folder of a stopped node in turn, and starts it. The start must
/// refuse and name a remedy, or have everything. After a refusal the part is put back, which must suffice.
/// </summary>
/// <param name="check">Asserts that the started node has everything.</param>
internal sealed class LossTable(TestNode node, Func<Task> check)
{
    public const string Recovers = "recovers";
    public const string Refuses = "refuses";

    private static readonly string[] Damages = ["older", "emptied", "removed"];

    /// <summary>Earlier states of the folder. A rollback takes the first one that differs.</summary>
    public List<FolderImage> History { get; } = [];

    /// <summary>Whether the state before each recovery leads the history, for a node that gets new files.</summary>
    public bool ExtendsHistory { get; init; }

    /// <summary>The outcomes, by path and damage.</summary>
    public Dictionary<(string Path, string Damage), string> Rows { get; } = [];

    /// <summary>The table with the refusals, for the test's output.</summary>
    public List<string> Lines { get; } = [];

    public async Task RunAsync()
    {
        var present = new FolderImage(node.Folder);
        string[] paths = [.. present.Paths];
        foreach ((string damage, string path) in Damages.SelectMany(damage => paths.Select(path => (damage, path))))
        {
            if (!TryDamage(present, path, damage))
            {
                continue;
            }

            Lines.Add($"{path} {damage}");
            string? refusal = await node.TryStartAsync();
            Rows[(path, damage)] = refusal is null ? Recovers : Refuses;
            Lines[^1] += $": {refusal ?? Recovers}";
            if (refusal is null)
            {
                await check();
                await node.StopAsync();
                History.InsertRange(0, ExtendsHistory ? [present] : []);
            }
            else
            {
                TestNode.NamesRemedy(refusal).ShouldBeTrue(Lines[^1]);
                present.PutBack(path);
            }

            present = new FolderImage(node.Folder);
        }

        await node.StartAsync();
        await check();
    }

    public void ShouldBe(string outcome, string path, params string[] damages)
    {
        foreach (string damage in damages)
        {
            Rows.GetValueOrDefault((path, damage)).ShouldBe(outcome, $"{path} {damage}");
        }
    }

    /// <summary>Returns false if the damage would change nothing.</summary>
    private bool TryDamage(FolderImage present, string path, string damage)
    {
        FolderImage? older = History.Find(image => image.Has(path) && !image.IsSameAt(path, present));
        Action<string>? apply = damage switch
        {
            _ when !present.Has(path) => null,
            "removed" => present.Remove,
            "emptied" when !present.IsEmpty(path) => present.Empty,
            "older" when older is not null => older.PutBack,
            _ => null,
        };
        apply?.Invoke(path);
        return apply is not null;
    }
}
