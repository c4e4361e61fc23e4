namespace Ambry.Access.Policies;

/// <summary>One value of a condition, compiled for its operator.</summary>
internal interface IValuePattern
{
    /// <summary>A request value of the wrong type does not match.</summary>
    bool Matches(string value, in Evaluation evaluation);

    /// <summary>The bytes on the heap.</summary>
    long Measure();
}
