// The failed items of one target, with their causes, and the actions on them.
import { detail } from "../health/parts.js";
import { admin, mayAdmin } from "../kit/api.js";
import { button } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { notify } from "../kit/feedback.js";
import { actions, badge, card, empty, table } from "../kit/layout.js";
import { reload } from "../kit/routes.js";

export const ITEMS = "GET /targets/{name}/items";
const RETRY = "POST /targets/{name}/retry";
const SKIP = "POST /targets/{name}/skip";
const SHOWN = 200;

async function apply(route, name, selection) {
    const counts = new Map();
    let from;
    do {
        const page = await admin(route, { name }, { body: { ...selection, from } });
        for (const { state } of page.items) counts.set(state, (counts.get(state) ?? 0) + 1);
        from = page.next;
    } while (from);
    notify([...counts].map(([state, number]) => `${number} ${state}`).join(", ") || "No item has failed.");
}

function controls(name, selection, suffix) {
    const retry = () => apply(RETRY, name, selection).then(reload);
    const warning = () =>
        h(
            "p",
            "The target never gets the failed items of ",
            selection.all ? "all buckets" : userText(`${selection.bucket}/${selection.key}`),
            ". Dead letters are deleted, and lifecycle rules may remove the versions.",
        );
    const submit = () => apply(SKIP, name, selection);
    const skip = () => change("Skip failed items", warning(), { label: "Skip", danger: true, submit });
    return actions(
        mayAdmin(RETRY) && button(`Retry${suffix}`, retry, { small: true }),
        mayAdmin(SKIP) && button(`Skip${suffix}`, skip, { small: true, kind: "warn" }),
    );
}

export async function itemsCard(name, signal) {
    const items = [];
    let from;
    do {
        const page = await admin(ITEMS, { name, from }, { signal });
        items.push(...page.items);
        from = page.next;
    } while (from && items.length < SHOWN);
    const columns = [
        ["Object", (one) => [userText(`${one.bucket}/${one.key}`), !!one.versionId && detail(one.versionId)]],
        ["State", (one) => badge(one.state, one.state === "retrying" ? "info" : "danger")],
        ["Cause", (one) => userText(one.cause)],
        ["", ({ bucket, key }) => controls(name, { bucket, key }, "")],
    ];
    return card(
        "Failed items",
        [
            table("Failed items", columns, items, empty("circle-check", "No item has failed.")),
            !!from && h(".card-body", "These are the first. ambryctl target items lists all."),
        ],
        { flush: true, controls: items.length > 0 && controls(name, { all: true }, " all") },
    );
}
