// The filter is in the page's address, so it stays across the tabs and can be shared.
import { button, field, form, select, submitButton } from "../kit/controls.js";
import { h } from "../kit/dom.js";
import { actions, card } from "../kit/layout.js";
import { go, href } from "../kit/routes.js";

const FIELDS = [
    ["Bucket", "bucket"],
    ["Key or prefix", "prefix"],
    ["Principal", "principal", { placeholder: "name or key" }],
    ["Operation", "operation", { placeholder: "such as delete" }],
    ["Slower than (ms)", "millisecondsMin", { type: "number", min: 1, max: 1e9 }],
];
const RESULTS = [
    ["", "Any"],
    ["errors", "Failed"],
    ["403", "403 Denied"],
    ["404", "404 Not found"],
    ["503", "503 Unavailable"],
];
const NAMES = [...FIELDS.map(([, name]) => name), "result"];

const pick = (values, names) =>
    Object.fromEntries(names.filter((name) => values[name]).map((name) => [name, values[name]]));

export const filterOf = (query) => pick(query, NAMES);

/** Returns the filter as the admin operations take it. */
export function parametersOf(query) {
    const { result, ...rest } = filterOf(query);
    return result === "errors" ? { ...rest, errors: true } : { ...rest, status: result };
}

export function filterCard(tab, query, ...more) {
    const controls = [
        ...FIELDS.map(([label, name, attributes]) => field(label, name, { ...attributes, value: query[name] })),
        select("Result", "result", RESULTS, { value: query.result }),
        ...more,
    ];
    return card(
        null,
        form(
            (values) => go(href(["activity", tab], pick(values, Object.keys(values)))),
            h(
                ".row.gx-2.align-items-end",
                controls.map((control) => h(".col-6.col-md-3.col-xxl", control)),
            ),
            actions(
                submitButton("Apply", { icon: "filter" }),
                Object.keys(query).length > 0 && button("Reset", href(["activity", tab])),
            ),
        ),
    );
}
