import { admin } from "../kit/api.js";
import { button, select } from "../kit/controls.js";
import { h } from "../kit/dom.js";
import { note } from "../kit/feedback.js";
import { count } from "../kit/format.js";
import { card, empty, muted, region } from "../kit/layout.js";
import { filterCard, parametersOf } from "./filters.js";
import { recordTable } from "./records.js";

const PERIODS = [
    ["", "Any time"],
    [1, "Last hour"],
    [24, "Last day"],
    [168, "Last week"],
];
const MODES = {
    off: "The access log is off. Set accessLog.mode to changes or all to record requests.",
    changes:
        "The log records deletions, writes without versioning, and changes of permissions and settings. With accessLog.mode all, it has every request.",
    all: "The log records every request.",
};

export function logPage(query, signal) {
    const since = query.hours ? new Date(Date.now() - query.hours * 3_600_000).toJSON() : null;
    const records = [];
    let answer;
    // Each refresh appends the next page. A page is empty if the server's time for it ran out.
    const results = region(
        async () => {
            do {
                answer = await admin(
                    "GET /activity/log",
                    { ...parametersOf(query), since, cursor: answer?.cursor },
                    { signal },
                );
            } while (answer.cursor && answer.records.length === 0);
            records.push(...answer.records);
            return [
                answer.dropped > 0 &&
                    h(
                        ".m-3",
                        note("warning", `The log has lost ${count(answer.dropped, "record")} to a full or slow disk.`),
                    ),
                recordTable(records, empty("magnifying-glass", "No record matches.")),
                h(
                    ".card-footer.actions.justify-content-between",
                    muted(MODES[answer.mode]),
                    answer.cursor && button("Show older", () => results.refresh(), { small: true }),
                ),
            ];
        },
        { signal },
    );
    return [
        filterCard("log", query, select("Period", "hours", PERIODS, { value: query.hours })),
        card("Records, newest first", results, { flush: true }),
    ];
}
