import { select } from "../kit/controls.js";
import { h, userText } from "../kit/dom.js";
import { bytes, number } from "../kit/format.js";
import { empty, meter, table } from "../kit/layout.js";
import { filterCard, parametersOf } from "./filters.js";
import { liveCard } from "./live.js";
import { duration } from "./records.js";

const GROUPINGS = new Map([
    ["principal", "Principal"],
    ["bucket", "Bucket"],
    ["operation", "Operation"],
    ["address", "Address"],
    ["key", "Key"],
    ["access-key", "Access key"],
    ["account", "Account"],
]);
const SUMS = ["requests", "errors", "bytesIn", "bytesOut", "microseconds"];
const ROWS_MAX = 25;
const POLL_MS = 2000;
const POLLS_SHOWN = 15;

const sum = (items, name) => items.reduce((total, item) => total + item[name], 0);

function totalsTable(title, answers) {
    const seconds = sum(answers, "milliseconds") / 1000;
    const groups = Map.groupBy(
        answers.flatMap((answer) => answer.totals),
        (total) => total.name,
    );
    const rows = [...groups]
        .map(([name, totals]) => ({ name, ...Object.fromEntries(SUMS.map((field) => [field, sum(totals, field)])) }))
        .sort((one, other) => other.requests - one.requests);
    const all = sum(rows, "requests");
    const rate = (value) => number((value / seconds).toFixed(value < seconds ? 2 : 1));
    const columns = [
        [title, (row) => [h(".mb-1", userText(row.name)), meter("Share of the requests", row.requests / all)], "w-50"],
        ["Requests/s", (row) => rate(row.requests), "number"],
        ["Errors/s", (row) => rate(row.errors), "number"],
        ["Received", (row) => `${bytes(row.bytesIn / seconds)}/s`, "number wide-only"],
        ["Sent", (row) => `${bytes(row.bytesOut / seconds)}/s`, "number wide-only"],
        ["Mean duration", (row) => duration(row.microseconds / row.requests), "number wide-only"],
    ];
    return table("Busiest", columns, rows.slice(0, ROWS_MAX), empty("ranking-star", "Waiting for requests."));
}

export async function topPage(query, signal) {
    const by = GROUPINGS.has(query.by) ? query.by : "principal";
    let answers = [];
    const take = (parts) => {
        const answer = {
            milliseconds: Math.max(...parts.map((one) => one.milliseconds)),
            totals: parts.flatMap((one) => one.totals),
        };
        answers = [...answers, answer].slice(-POLLS_SHOWN);
        return true;
    };
    const options = { every: POLL_MS, signal, take, draw: () => totalsTable(GROUPINGS.get(by), answers) };
    const title = `Busiest in the last ${(POLL_MS * POLLS_SHOWN) / 1000} seconds`;
    return [
        filterCard("top", query, select("Group by", "by", [...GROUPINGS], { value: by })),
        await liveCard(title, "GET /activity/top", { ...parametersOf(query), by }, options),
    ];
}
