import { h } from "../kit/dom.js";
import { count } from "../kit/format.js";
import { itemsOf } from "../kit/gateways.js";
import { empty, muted } from "../kit/layout.js";
import { filterCard, parametersOf } from "./filters.js";
import { liveCard } from "./live.js";
import { newestFirst, recordTable } from "./records.js";

const ROWS_MAX = 200;

export async function tracePage(query, signal) {
    let [records, total, hasGap] = [[], 0, false];
    const take = (answers) => {
        const [added, isInterrupted] = [itemsOf(answers, "records"), answers.some((one) => one.isInterrupted)];
        records = newestFirst([...added.reverse(), ...records]).slice(0, ROWS_MAX);
        total += answers.reduce((sum, one) => sum + one.skipped, added.length);
        hasGap ||= isInterrupted;
        return added.length > 0 || isInterrupted;
    };
    const remark = (text) => h(".px-3.py-2.border-bottom", muted(text));
    const draw = () => [
        hasGap && remark("The trace was interrupted, so requests may be missing."),
        total > ROWS_MAX && remark(`Showing ${ROWS_MAX} of ${count(total, "request")}. A filter narrows them down.`),
        recordTable(records, empty("wave-square", "Waiting for requests. They appear here as they finish.")),
    ];
    const options = { every: 1000, signal, take, draw };
    return [
        filterCard("trace", query),
        await liveCard("Live requests", "GET /activity/trace", parametersOf(query), options),
    ];
}
