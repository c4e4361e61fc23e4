using Ambry.Metadata.Storage.Engine;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Engine;

public class DirectoryEditorTests
{
    [Fact]
    public void A_leaf_joined_over_the_border_of_a_page_is_found_when_what_it_was_joined_to_is_split()
    {
        var directory = new LeafDirectory([Page(1, "", "f"), Page(2, "m", "t")]);
        var editor = new DirectoryEditor(directory, null!);
        LeafPlace joined = editor.Find("n"u8);
        joined.ShouldBe(new LeafPlace(1, 0));
        editor.Replace(joined, []);
        editor.Find("n"u8).ShouldBe(new LeafPlace(0, 1));

        editor.Replace(new LeafPlace(0, 1), [Leaf("f"), Leaf("k"), Leaf("p")]);
        editor.Find("g"u8).ShouldBe(new LeafPlace(0, 1));
        editor.Find("n"u8).ShouldBe(new LeafPlace(0, 2));
        editor.Find("q"u8).ShouldBe(new LeafPlace(0, 3));
        editor.Find("u"u8).ShouldBe(new LeafPlace(1, 0));
    }

    private static DirectoryPage Page(int id, params string[] bounds) =>
        new(id, Array.ConvertAll(bounds, Leaf));

    private static LeafRef Leaf(string bound) => new(0, EngineModel.Bytes(bound));
}
