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

/** Cloning a row takes a fraction of the time of building it. The table handles the clicks of all rows. */
const templateOf = (hasButtons) =>
    h(
        "tr",
        h("td", h("input.form-check-input", { type: "checkbox" })),
        h("td", h("a", icon("folder"))),
        h("td.number"),
        h("td.number.wide-only"),
        h("td.number.wide-only", hasButtons && [rowButton("Share", "link"), rowButton("Download", "download")]),
    );
const [PLAIN_ROW, READABLE_ROW] = [false, true].map(templateOf);

function row({ bucket, folder, view, may }, item) {
    const name = item.key.slice(folder.length) || "/";
    const hasContent = !item.isFolder && !item.isMarker;
    const element = (hasContent && may.read ? READABLE_ROW : PLAIN_ROW).cloneNode(true);
    const [link, modified] = [element.firstChild.nextSibling.firstChild, element.lastChild.previousSibling];
    element.firstChild.firstChild.ariaLabel = `Select ${name}`;
    link.href = item.isFolder
        ? folderHref(bucket, item.key, view)
        : objectHref(bucket, item.key, view.at && item.versionId);
    link.append(userText(name));
    if (item.isFolder) return element;

    link.firstChild.className = `fa-solid fa-${iconOf(name)}`;
    modified.previousSibling.append(hasContent ? bytes(item.size) : badge("Deleted", "danger"));
    modified.append(time(item.modified));
    for (let button = element.lastChild.firstChild; button; button = button.nextSibling) button.ariaLabel += ` ${name}`;
    return element;
}

/** The arrow keys, Home and End move between rows, so that Tab need not pass a thousand of them. */
function onkeydown(event) {
    const rows = [...event.currentTarget.rows];
    const cell = event.target.closest("td, th");
    const position = rows.indexOf(cell.parentElement);
    const next = rows[{ ArrowUp: position - 1, ArrowDown: position + 1, Home: 0, End: rows.length - 1 }[event.key]];
    if (!next) return;
    event.preventDefault();
    (next.cells[cell.cellIndex].querySelector("a, button") ?? next.querySelector("input")).focus();
}

/** A click chooses the column's descending order, if it has one, and another click the ascending one. */
function sortHeader(selector, title, { order, onSort }, ascending, descending = ascending) {
    const direction = order === ascending ? "ascending" : order === descending && "descending";
    return h(
        selector,
        { "aria-sort": direction },
        h(
            "button.sort",
            { type: "button", onclick: () => onSort(order === descending ? ascending : descending) },
            title,
            direction && icon(order === ascending ? "arrow-up" : "arrow-down"),
        ),
    );
}

/** The sorting is { order, onSort(order) }. The items are in that order already. */
export function objectTable(place, items, onSelect, sorting) {
    const all = h("input.form-check-input", { type: "checkbox", "aria-label": "Select all on this page" });
    let anchor = 0;

    function onclick({ target, shiftKey }) {
        const [action, item] = [target.closest("button")?.title, items[target.closest("tr")?.rowIndex - 1]];
        if (action === "Share") share(place.bucket, item);
        if (action === "Download") download(place, [item]);
        if (target.type !== "checkbox") return;
        drawUpTo(Infinity);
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
                sortHeader("th", "Name", sorting, "name"),
                sortHeader("th.number", "Size", sorting, "smallest", "largest"),
                sortHeader("th.number.wide-only", "Modified", sorting, "oldest", "newest"),
                h("th.wide-only", h("span.visually-hidden", "Actions")),
            ),
        ),
    );

    function drawUpTo(end) {
        for (let i = table.tBodies.length * GROUP_ROWS; i < Math.min(end, items.length); i += GROUP_ROWS) {
            table.append(
                h(
                    "tbody",
                    items.slice(i, i + GROUP_ROWS).map((item) => row(place, item)),
                ),
            );
        }
        table.ariaBusy = end < items.length ? "true" : null;
    }

    // The rows below the screen follow right after the first frame.
    drawUpTo(3 * GROUP_ROWS);
    requestAnimationFrame(() => setTimeout(drawUpTo, 10, Infinity));
    return table;
}
