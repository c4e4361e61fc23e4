using Ambry.Protocol;

namespace Ambry.Import;

/// <summary>Receives the lines of an import's plan and report. Lines never contain secrets. Thread safe.</summary>
internal interface IImportReport
{
    /// <summary>A fact of the plan, or a difference that loses neither data nor protection.</summary>
    void Note(PlainText line);

    /// <summary>Something that did not arrive as it was. The import then does not count as complete.</summary>
    void Fail(PlainText line);
}
