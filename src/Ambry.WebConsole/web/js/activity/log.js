import { admin, mayAdmin } from "../kit/api.js";
import { button, select } from "../kit/controls.js";
import { h } from "../kit/dom.js";
import { note } from "../kit/feedback.js";
import { count } from "../kit/format.js";
import { allGateways, askEach, itemsOf } from "../kit/gateways.js";
import { card, empty, muted, region } from "../kit/layout.js";
import { go, href } from "../kit/routes.js";
import { filterCard, parametersOf } from "./filters.js";
import { newestFirst, recordTable } from "./records.js";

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

/** An item for a folder's menu; false without the right. */
export const deletionsItem = (bucket, prefix) =>
    mayAdmin("GET /activity/log") && [
        "Who deleted something?",
        () => go(href(["activity", "log"], { bucket, prefix, operation: "delete" })),
        "user-clock",
    ];

export function logPage(query, signal) {
    const since = query.hours ? new Date(Date.now() - query.hours * 3_600_000).toJSON() : null;
    const records = [];
    /** The last page of each gateway. */
    const pages = new Map();

    // A page is empty if the server's time for it ran out.
    async function nextPage(gateway) {
        let page = pages.get(gateway);
        do {
            page = await admin(
                "GET /activity/log",
                { ...parametersOf(query), since, cursor: page?.cursor, gateway },
                { signal },
            );
        } while (page.cursor && page.records.length === 0);
        pages.set(gateway, page);
        return page;
    }

    const unfinished = () => allGateways().filter((gateway) => !pages.has(gateway) || pages.get(gateway).cursor);
    const results = region(
        async () => {
            const answers = await askEach(nextPage, unfinished());
            records.push(...itemsOf(answers, "records"));
            // Older records wait until every gateway has been read that far, so that the list has no holes.
            const reached = answers
                .filter((one) => one.cursor)
                .map((one) => Date.parse(newestFirst(one.records).at(-1).time));
            const shown = records.filter((record) => Date.parse(record.time) >= Math.max(...reached));
            const dropped = [...pages.values()].reduce((sum, page) => sum + page.dropped, 0);
            const modes = Map.groupBy(pages.keys(), (gateway) => pages.get(gateway).mode);
            return [
                dropped > 0 &&
                    h(".m-3", note("warning", `The log has lost ${count(dropped, "record")} to a full or slow disk.`)),
                recordTable(newestFirst(shown), empty("magnifying-glass", "No record matches.")),
                h(
                    ".card-footer.actions.justify-content-between",
                    [...modes].map(([mode, gateways]) =>
                        muted(modes.size > 1 && `${gateways.join(", ")}: `, MODES[mode]),
                    ),
                    unfinished().length > 0 &&
                        button(reached.length > 0 ? "Show older" : "Ask again", () => results.refresh(), {
                            small: true,
                        }),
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
