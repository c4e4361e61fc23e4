// The rows of a folder, with their selection.
import { rowButton } from "../kit/controls.js";
import { h, icon, userText } from "../kit/dom.js";
import { bytes, time } from "../kit/format.js";
import { badge } from "../kit/layout.js";
import { download } from "./download.js";
import { folderHref, objectHref } from "./paths.js";
import { iconOf } from "./preview.js";
import { share } from "./share.js";

/** The browser lays out only the groups on the screen; console.css has their estimated height. */
const GROUP_ROWS = 20;

function row(place, item) {
    const { bucket, folder, view, may } = place;
    const name = item.key.slice(folder.length) || "/";
    const href = item.isFolder
        ? folderHref(bucket, item.key, view)
        : objectHref(bucket, item.key, view.at && item.versionId);
    const hasContent = !item.isFolder && !item.isMarker;
    return h(
        "tr",
        h("td", h("input.form-check-input", { type: "checkbox", "aria-label": `Select ${name}` })),
        h("td", h("a", { href }, icon(item.isFolder ? "folder" : iconOf(name)), userText(name))),
        h("td.number", item.isMarker ? badge("Deleted", "danger") : hasContent && bytes(item.size)),
        h("td.number.wide-only", item.modified && time(item.modified)),
        h(
            "td.number.wide-only",
            hasContent &&
                may.read && [
                    rowButton(`Share ${name}`, "link", () => share(bucket, item)),
                    rowButton(`Download ${name}`, "download", () => download(place, [item])),
                ],
        ),
    );
}

/** The arrow keys, Home and End move between rows, so that Tab need not pass a thousand of them. */
function onkeydown(event) {
    const rows = [...event.currentTarget.rows];
    const cell = event.target.closest("td");
    const position = rows.indexOf(cell.parentElement);
    const next = rows[{ ArrowUp: position - 1, ArrowDown: position + 1, Home: 0, End: rows.length - 1 }[event.key]];
    if (!next) return;
    event.preventDefault();
    (next.cells[cell.cellIndex].querySelector("a, button") ?? next.querySelector("input")).focus();
}

export function objectTable(place, items, onSelect) {
    const all = h("input.form-check-input", { type: "checkbox", "aria-label": "Select all on this page" });
    const groups = Array.from({ length: Math.ceil(items.length / GROUP_ROWS) }, (_, i) =>
        h(
            "tbody",
            items.slice(i * GROUP_ROWS, (i + 1) * GROUP_ROWS).map((item) => row(place, item)),
        ),
    );
    let anchor = 0;

    function onclick({ target, shiftKey }) {
        if (target.type !== "checkbox") return;
        const boxes = [...table.querySelectorAll("tbody input")];
        const position = Math.max(0, boxes.indexOf(target));
        const range =
            target === all
                ? boxes
                : shiftKey
                  ? boxes.slice(Math.min(anchor, position), Math.max(anchor, position) + 1)
                  : [];
        range.forEach((box) => (box.checked = target.checked));
        anchor = position;
        const selection = items.filter((_, i) => boxes[i].checked);
        all.checked = selection.length === items.length;
        all.indeterminate = !all.checked && selection.length > 0;
        onSelect(selection);
    }

    const table = h(
        "table.objects",
        { "aria-label": "Objects", onclick, onkeydown },
        h(
            "thead",
            h(
                "tr",
                h("td", all),
                h("th", "Name"),
                h("th.number", "Size"),
                h("th.number.wide-only", "Modified"),
                h("th.wide-only", h("span.visually-hidden", "Actions")),
            ),
        ),
        groups,
    );
    return table;
}
