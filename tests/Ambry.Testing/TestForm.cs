namespace Ambry.Testing;

/// <summary>Sizes a test that repeats one thing. AMBRY_TEST_FORM=long chooses its long form.</summary>
public static class TestForm
{
    public static int Count(int usual, int inLongForm) =>
        Environment.GetEnvironmentVariable("AMBRY_TEST_FORM") == "long" ? inLongForm : usual;
}
