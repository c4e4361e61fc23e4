// A search below a folder. The server keeps nothing between its pages, so any gateway can answer the next one.
import { call } from "../kit/api.js";
import { button, check, field, form, select, submitButton } from "../kit/controls.js";
import { dialog } from "../kit/dialogs.js";
import { fill, h, refill, userText } from "../kit/dom.js";
import { failure, note } from "../kit/feedback.js";
import { bytes, count, localInput, number } from "../kit/format.js";
import { actions, card, empty, muted, trail } from "../kit/layout.js";
import { go } from "../kit/routes.js";
import { isOrder, sorted } from "./order.js";
import { folderHref, stepsTo } from "./paths.js";
import { selectionBar } from "./selection.js";
import { objectTable } from "./table.js";

const ROWS_MAX = 1000;
const UNITS = ["bytes", "KiB", "MiB", "GiB", "TiB"];
const TOTALS = ["matched", "bytes", "examined", "withheld", "pending"];
const FILTERS = ["min", "max", "since", "until", "type", "tags", "metadata", "shallow"];
const ORDERS = [
    ["name", "By name"],
    ["newest", "Newest first"],
    ["oldest", "Oldest first"],
    ["largest", "Largest first"],
    ["smallest", "Smallest first"],
];

/** The address holds the whole search. Even an empty `find` marks it as one. */
export const searchHref = ({ bucket, folder }, { find = "", ...rest }) =>
    folderHref(bucket, folder, { find, ...Object.fromEntries(Object.entries(rest).filter(([, value]) => value)) });

function toRequest(query) {
    const factor = 1024 ** UNITS.indexOf(query.unit);
    // A text that is no number stays one, so that the server refuses it.
    const size = (text) => (text ? (Number.isFinite(+text) ? Math.floor(text * factor) : text) : null);
    const lines = (text = "") =>
        text
            .split("\n")
            .map((line) => line.trim())
            .filter(Boolean);
    return {
        name: query.find.trim(),
        minSize: size(query.min),
        maxSize: size(query.max),
        since: query.since,
        until: query.until,
        type: query.type?.trim(),
        tag: lines(query.tags),
        metadata: lines(query.metadata),
        shallow: Boolean(query.shallow),
        sort: query.sort,
        limit: ROWS_MAX,
    };
}

const gapsOf = ({ withheld, pending, importing }) =>
    [
        withheld > 0 && `Left out: ${count(withheld, "object")} whose folder, type, tags or metadata you may not read.`,
        pending > 0 && `Left out: ${count(pending, "object")} whose type, tags and metadata are not imported yet.`,
        importing && "An import into this bucket has not finished, so objects may be missing.",
    ].filter(Boolean);

/**
 * Starts a search, and returns the element that shows its progress and can stop and continue it. It calls
 * onRows(rows, isComplete) when either has changed.
 */
function start({ bucket, folder }, request, signal, onRows) {
    const sum = { ...Object.fromEntries(TOTALS.map((name) => [name, 0])), rows: [] };
    const [status, control, notes] = [h(".me-auto", { role: "status" }), h(".actions"), h(".search-notes")];

    function show(state, fault) {
        const gaps = gapsOf(sum);
        const found = `${count(sum.matched, "object")}, ${bytes(sum.bytes)}`;
        const isCut = request.limit > 0 && sum.matched > sum.rows.length;
        fill(
            status,
            h("strong", state ? `${state}: ${found} so far` : gaps.length > 0 ? `At least ${found}` : found),
            muted(` · ${number(sum.examined)} examined`, isCut && ` · only the first ${number(ROWS_MAX)} are shown`),
        );
        fill(
            notes,
            gaps.map((gap) => note("warning", gap)),
            fault && failure(fault),
            fault?.status === 403 &&
                !request.shallow &&
                note("info", "This needs the right to list the folder together with its subfolders."),
        );
    }

    function add(page) {
        for (const name of TOTALS) sum[name] += page[name];
        const rows = sorted([...sum.rows, ...page.objects], request.sort).slice(0, ROWS_MAX);
        const hasChanged = rows.length === 0 || rows.some((row, i) => row !== sum.rows[i]);
        Object.assign(sum, { rows, cursor: page.cursor, importing: sum.importing || page.importing });
        if (hasChanged) onRows?.(rows, !page.cursor && gapsOf(sum).length === 0);
    }

    async function run() {
        const stop = new AbortController();
        const either = AbortSignal.any([signal, stop.signal]);
        refill(
            control,
            h("span.spinner-border.spinner-border-sm", { "aria-hidden": "true" }),
            button("Stop", () => stop.abort(), { small: true }),
        );
        try {
            do {
                show("Searching");
                const limit = request.limit - (request.sort === "name" ? sum.rows.length : 0);
                const body = { ...request, bucket, prefix: folder, limit, cursor: sum.cursor };
                add(await call("POST", "search", { body, signal: either }));
            } while (sum.cursor);
            show();
            refill(control);
        } catch (fault) {
            show("Incomplete", !either.aborted && fault);
            refill(control, button("Continue", run, { small: true }));
        }
    }

    run();
    return h("div", actions(status, control), notes);
}

export function showFolderSize(place, signal) {
    const closed = new AbortController();
    dialog(
        ["Size of ", userText(`${place.bucket}/${place.folder}`)],
        [
            start(place, { sort: "name", limit: 0 }, AbortSignal.any([signal, closed.signal])),
            h("p.form-text.mb-0", "With its subfolders, and without older versions and unfinished uploads."),
        ],
    ).then(() => closed.abort());
}

function searchForm(place, query) {
    const utc = (local) => local && new Date(local).toISOString();
    const submit = (values) =>
        go(
            searchHref(place, {
                ...values,
                since: utc(values.since),
                until: utc(values.until),
                unit: (values.min || values.max) && values.unit,
            }),
        );
    const text = (label, name, more) => field(label, name, { value: query[name], ...more });
    const size = (label, name) => text(label, name, { type: "number", min: 0, step: "any" });
    const moment = (label, name) =>
        text(label, name, {
            type: "datetime-local",
            value: Date.parse(query[name]) ? localInput(query[name]).slice(0, 16) : "",
        });
    const pairs = (label, name) => text(label, name, { rows: 2, placeholder: "name=value, one in each line" });
    const row = (...fields) =>
        h(
            ".row.gx-3",
            fields.map((one) => h(".col-md", one)),
        );
    return form(
        submit,
        h(
            ".row.gx-3.align-items-end",
            h(
                ".col-md",
                text("Name", "find", { type: "search", placeholder: "Any part of it, or a pattern like *.jpg" }),
            ),
            h(".col.col-md-3", select("Order", "sort", ORDERS, { value: query.sort })),
            h(".col-auto.mb-3", submitButton("Search", { icon: "magnifying-glass" })),
        ),
        h(
            "details",
            { open: FILTERS.some((name) => query[name]) },
            h("summary", "Size, time, type, tags and metadata"),
            h(
                ".mt-3",
                row(
                    size("At least", "min"),
                    size("At most", "max"),
                    select("Unit", "unit", UNITS, { value: query.unit }),
                ),
                row(
                    moment("Modified since", "since"),
                    moment("Modified before", "until"),
                    text("Content type", "type", { placeholder: "Such as image or pdf" }),
                ),
                row(pairs("Tags", "tags"), pairs("Metadata", "metadata")),
                check("Leave out the subfolders", "shallow", { checked: Boolean(query.shallow) }),
            ),
        ),
    );
}

export function searchPage(place, given, signal) {
    const query = {
        ...given,
        sort: isOrder(given.sort) ? given.sort : "name",
        unit: UNITS.includes(given.unit) ? given.unit : "MiB",
    };
    const [bar, body] = [h("div"), h("div")];
    const onSelect = (selection) => refill(bar, selection.length > 0 && h(".mt-2", selectionBar(place, selection)));
    const sorting = { order: query.sort, onSort: (sort) => go(searchHref(place, { ...given, sort })) };
    const progress = start(place, toRequest(query), signal, (rows, isComplete) => {
        onSelect([]);
        refill(
            body,
            rows.length > 0
                ? objectTable(place, rows, onSelect, sorting)
                : isComplete && empty("magnifying-glass", "No object matches."),
        );
    });
    return [
        h(".mb-3", trail([...stepsTo(place.bucket, place.folder), ["Search"]], "Folder")),
        card(null, searchForm(place, query)),
        card(null, [h(".p-3.sticky-top.z-1.bg-body.rounded", progress, bar), body], { flush: true }),
    ];
}
