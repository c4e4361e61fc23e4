// The table of access records, and the dialog with all fields of one.
import { rowButton } from "../kit/controls.js";
import { dialog } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { bytes, number, time } from "../kit/format.js";
import { badge, facts, muted, table } from "../kit/layout.js";

/** Each tenant chooses its own names, so those appear as ARNs. */
const callerOf = ({ principal, arn, account }) => (Number(account) ? (arn ?? principal) : principal);

export const duration = (microseconds) => `${number((microseconds / 1000).toFixed(microseconds < 1e5 ? 1 : 0))} ms`;

const pathOf = (bucket, key) => (key ? `${bucket}/${key}` : bucket);
const line = (text, classes = "") => text && h(`div${classes}`, userText(text));
const aside = (text) => line(text, ".small.text-body-secondary");

function statusOf({ status, error }) {
    const isFine = status === 304 || (status < 400 && !error);
    return badge(status, isFine ? "success" : status >= 400 && status < 500 ? "warning" : "danger");
}

function showDetails(record) {
    const rows = [
        ["Time", time(record.time)],
        ["Result", `${record.status} ${record.error ?? ""}`],
        ["Principal", record.arn ?? record.principal],
        ["Account", record.account],
        ["Access key", record.accessKey],
        ["Address", record.address],
        ["Gateway", record.gateway],
        ["Bucket", record.bucket],
        ["Key", record.key],
        [record.isDeleteMarker ? "Delete marker" : "Version", record.versionId],
        ["Source", pathOf(record.sourceBucket, record.sourceKey)],
        ["Source version", record.sourceVersionId],
        ["Detail", record.detail],
        ["Received", !record.isItem && bytes(record.bytesIn)],
        ["Sent", !record.isItem && bytes(record.bytesOut)],
        ["Duration", !record.isItem && duration(record.microseconds)],
        ["Request id", record.requestId],
        ["User agent", record.userAgent],
    ];
    dialog(record.operation, facts(rows.map(([name, value]) => [name, value && userText(value)])), { wide: true });
}

const describe = (record) => [
    h(
        "div",
        statusOf(record),
        " ",
        h("span.fw-medium", userText(record.operation)),
        " ",
        muted(userText(record.error ?? "")),
    ),
    line(pathOf(record.bucket, record.key)),
    aside(record.sourceKey ? `from ${pathOf(record.sourceBucket, record.sourceKey)}` : record.detail),
    h(".d-md-none", aside(`${callerOf(record)}, ${time(record.time)}`)),
];

const COLUMNS = [
    ["Time", (record) => muted(time(record.time)), "wide-only text-nowrap"],
    ["Request", describe, "ps-3"],
    ["Principal", (record) => [line(callerOf(record)), aside(record.address)], "wide-only"],
    ["Size", (record) => !record.isItem && bytes(record.bytesIn + record.bytesOut), "number wide-only"],
    ["Duration", (record) => !record.isItem && duration(record.microseconds), "number wide-only"],
    [
        "",
        (record) =>
            rowButton(`Details of ${record.operation} at ${time(record.time)}`, "circle-info", () =>
                showDetails(record),
            ),
        "number",
    ],
];

export const newestFirst = (records) => records.toSorted((a, b) => Date.parse(b.time) - Date.parse(a.time));

export const recordTable = (records, whenEmpty) => table("Requests", COLUMNS, records, whenEmpty);
