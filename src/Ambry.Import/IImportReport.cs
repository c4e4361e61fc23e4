using Ambry.Protocol;

namespace Ambry.Import;

/// <summary>Receives the lines of an import's plan and report. Lines never contain secrets. Thread safe.</summary>
internal interface IImportReport
{
    /// <summary>A fact of the plan, or a difference that loses neither data nor protection.</summary>
    void Note(PlainText line);

    /// <summary>A note that many earlier notes do not crowd out.</summary>
    void Conclude(PlainText line) => Note(line);

    /// <summary>Something that did not arrive as it was. The import then does not count as complete.</summary>
    void Fail(PlainText line);

    /// <summary>A problem, unless the operator has waived its kind.</summary>
    /// <param name="waiver">One of <see cref="Waivers"/>.</param>
    void Differ(string waiver, PlainText line) => Fail(line);

    /// <summary>A note that is counted, so that the last line of the report can mention it.</summary>
    /// <param name="counter">One of <see cref="ImportCounters"/>.</param>
    void Tally(string counter, PlainText line) => Note(line);
}
