"""Reads the tables of the manual that the cases must agree with."""
import re
from pathlib import Path

DOCS = Path(__file__).resolve().parents[2] / "docs"


def rows_of(text):
    """Maps the bold name of each row to its second cell."""
    return dict(re.findall(r"^\| \*\*(.+?)\*\* \|(.*?)\|", text, re.MULTILINE))


DIFFERENCES = rows_of((DOCS / "minio.md").read_text(encoding="utf-8").split("## Differences")[1].split("\n## ")[0])
EXTENSIONS = rows_of((DOCS / "minio-extensions.md").read_text(encoding="utf-8"))
