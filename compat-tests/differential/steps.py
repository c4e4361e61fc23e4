"""A case is a generator that takes a program and yields the steps that it observed."""
from dataclasses import dataclass, replace

_cases = []


@dataclass(frozen=True)
class Step:
    label: str
    outcome: str
    expected: str | None = None
    row: str | None = None

    def gives(self, expected):
        """Both outcomes must also contain this text, so that two equal failures do not pass."""
        return replace(self, expected=expected)

    def differs(self, row, expected):
        """The outcomes differ as that row of the manual describes, and Ambry's contains this text."""
        return replace(self, row=row, expected=expected)

    def roughly(self):
        """Compares only success or refusal."""
        return replace(self, outcome="ok" if self.outcome.startswith(("ok", "2")) else "refused")


def case(function, name=None):
    _cases.append((function.__module__, name or function.__name__.replace("_", " "), function))
    return function


def covers(*rows):
    """Declares a case for these rows of docs/minio-extensions.md."""
    def declare(function):
        function.rows = rows
        return case(function)
    return declare


def cases(module):
    return [(name, function) for owner, name, function in _cases if owner == module]
