// The size of the change feed, and its latest records.
import { detail, usage, when } from "../health/parts.js";
import { admin, mayAdmin } from "../kit/api.js";
import { button } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { fill, h, icon, userText } from "../kit/dom.js";
import { bytes, duration, number, time } from "../kit/format.js";
import { card, empty, facts, region, table } from "../kit/layout.js";

export const STATUS = "GET /feed";
const ENABLE = "POST /feed/enable";
const PAGE = "GET /feed/page";
const POLL = 1_000;
const RECORDS_SHOWN = 50;

const enable = () =>
    change("Turn on the change feed", h("p", "The store then records every change. The feed cannot be turned off."), {
        label: "Turn on",
        submit: () => admin(ENABLE),
    });

const statusCard = (feed) =>
    card(
        "Change feed",
        feed.isOn
            ? facts([
                  ["Records", number(feed.records)],
                  ["Size", usage("Size of the feed", feed.storedBytes, feed.bytesMax)],
                  ["Retention", duration(feed.retentionSeconds)],
                  ["Oldest record", feed.oldest && when(feed.oldest)],
              ])
            : [h("strong", "Off. "), "The store does not record its changes."],
        { controls: !feed.isOn && mayAdmin(ENABLE) && button("Turn on", enable, { small: true }) },
    );

const COLUMNS = [
    ["Time", (one) => one.time && time(one.time), "wide-only text-nowrap"],
    ["Change", (one) => [one.kind, detail(one.deleteMarker ? "delete marker" : one.cause)]],
    ["Object", (one) => userText([one.bucket, one.key].filter(Boolean).join("/"))],
    ["Size", (one) => one.size != null && bytes(one.size), "number wide-only"],
    ["Caller", (one) => userText(one.principal ?? ""), "wide-only"],
];

/** Starts at the head, and returns there when the browser cannot keep up or the cursor is refused. */
function changesCard(cursor, signal) {
    let [records, isPaused, hasSkipped] = [[], false, false];
    async function load() {
        if (!isPaused) {
            const page = await admin(PAGE, { cursor }, { signal }).catch((fault) =>
                fault.status === 409 && cursor ? { records: [] } : Promise.reject(fault),
            );
            cursor = page.isAtHead ? page.cursor : undefined;
            hasSkipped ||= !page.isAtHead;
            records = [...page.records.toReversed(), ...records]
                .sort((one, other) => new Date(other.time) - new Date(one.time))
                .slice(0, RECORDS_SHOWN);
        }
        return [
            table("Changes", COLUMNS, records, empty("hourglass-half", "New changes appear here.")),
            hasSkipped && h(".card-footer", detail("Some changes were skipped. ambryctl feed tail prints them all.")),
        ];
    }
    const toggle = () => {
        isPaused = !isPaused;
        fill(pause, icon(isPaused ? "play" : "pause"), h("span", isPaused ? "Resume" : "Pause"));
    };
    const pause = button("Pause", toggle, { icon: "pause", small: true });
    return card("Latest changes", region(load, { every: POLL, signal }), { controls: pause, flush: true });
}

export function feedCards(every, signal) {
    const changes = h("div");
    async function load() {
        const feed = await admin(STATUS, {}, { signal });
        if (feed.isOn && mayAdmin(PAGE) && !changes.firstChild) fill(changes, changesCard(feed.cursor, signal));
        return statusCard(feed);
    }
    return [region(load, { every, signal }), changes];
}
