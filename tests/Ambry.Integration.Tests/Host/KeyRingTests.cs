using Ambry.Identity.Secrets;

namespace Ambry.Integration.Tests.Host;

/// <summary>What a ring seals, and who can open it.</summary>
public sealed class KeyRingTests
{
    private const string Secret = "a secret, with ä";

    private readonly string _old = KeyRing.NewKey();
    private readonly string _new = KeyRing.NewKey();

    [Fact]
    public void The_first_key_seals_and_all_open()
    {
        KeyRing before = KeyRing.Parse(_old);
        KeyRing both = KeyRing.Parse($"# ours\n{_new.ToUpperInvariant()}  # since spring\n{_old}\n");
        KeyRing after = KeyRing.Parse(_new);
        string box = before.Seal(before.FirstId, Secret, "here");

        box.ShouldNotContain(Secret);
        before.Seal(before.FirstId, Secret, "here").ShouldNotBe(box);
        both.FirstId.ShouldBe(after.FirstId);
        both.TryOpen(box, "here").ShouldBe(Secret);
        after.TryOpen(box, "here").ShouldBeNull();
        after.TryOpen(both.Seal(both.FirstId, Secret, "here"), "here").ShouldBe(Secret);
        KeyRing.IdOf(box).ShouldBe(before.FirstId);
        both.ToString().ShouldNotContain(_old);
    }

    [Fact]
    public void What_was_changed_or_moved_does_not_open()
    {
        KeyRing ring = KeyRing.Parse(_old);
        string box = ring.Seal(ring.FirstId, Secret, "here");
        ring.TryOpen(box, "there").ShouldBeNull();
        for (int i = 0; i < box.Length; i++)
        {
            char other = box[i] == 'A' ? 'B' : 'A';
            ring.TryOpen(box[..i] + other + box[(i + 1)..], "here").ShouldBeNull($"at {i}");
            ring.TryOpen(box[..i], "here").ShouldBeNull();
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("# nothing")]
    [InlineData("0123456789abcdef")]
    [InlineData("not hexadecimal, though it has as many characters as a key should")]
    public void What_is_no_ring_is_refused_without_a_word_of_it(string text)
    {
        FormatException fault = Should.Throw<FormatException>(() => KeyRing.Parse(text));
        fault.Message.ShouldContain("64 hexadecimal digits");
        fault.Message.ShouldNotContain("0123");
    }
}
