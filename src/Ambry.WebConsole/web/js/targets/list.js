// The targets with their lag, and the actions on one.
import { detail } from "../health/parts.js";
import { admin, mayAdmin } from "../kit/api.js";
import { button, check, field } from "../kit/controls.js";
import { change, typedConfirmation } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { notify } from "../kit/feedback.js";
import { count, duration, localInput } from "../kit/format.js";
import { actions, badge, card, empty, facts } from "../kit/layout.js";
import { href } from "../kit/routes.js";
import { ITEMS } from "./items.js";

export const LIST = "GET /targets";
export const S3 = "s3";
const TEST = "POST /targets/{name}/test";
const REPLAY = "POST /targets/{name}/replay";
const RESYNC = "POST /targets/{name}/resync";
const REMOVE = "DELETE /targets/{name}";
const CONFIRM = "POST /buckets/{name}/replication/confirm";
const HOUR = 3_600_000;

const run = async (route, name, body) => notify(userText(await admin(route, { name }, { body })));

function replay(name) {
    const since = field("Since", "since", {
        type: "datetime-local",
        step: 1,
        required: true,
        value: localInput(Date.now() - HOUR),
        help: "The target receives the events from this time on again, as far as the feed has them.",
    });
    const submit = (values) => run(REPLAY, name, { since: new Date(values.since).toISOString() });
    change("Replay events", since, { label: "Replay", submit });
}

function remove(name) {
    const warning = h("p", "Its backlog is dropped. The rules that name it stay, and send nothing.");
    const submit = () => run(REMOVE, name);
    change("Remove target", [warning, typedConfirmation(name)], { label: "Remove", danger: true, submit });
}

function confirmRules(name) {
    const content = [
        h("p", "The root becomes the author of all replication rules of ", userText(name), "."),
        check("Even if replicas from keys with a mere s3:* are then refused", "force"),
    ];
    const submit = async ({ force }) => notify(userText(await admin(CONFIRM, { name, ...(force && { force: true }) })));
    change("Confirm rules", content, { label: "Confirm", submit });
}

const deniedRule = ({ bucket, problem }) =>
    actions(
        h(".text-break", userText(problem)),
        mayAdmin(CONFIRM) && button("Confirm rules", () => confirmRules(bucket), { small: true }),
    );

function controls({ name, type, origin, settings }) {
    const test = settings.buckets ? "Send test purge" : "Send test event";
    const offer = (route, label, action, kind) => mayAdmin(route) && button(label, action, { small: true, kind });
    return actions(
        !!type && offer(TEST, type === S3 ? "Test keys" : test, () => run(TEST, name, {})),
        !!type && type !== S3 && offer(REPLAY, "Replay", () => replay(name)),
        type === S3 && offer(RESYNC, "Resync", () => run(RESYNC, name)),
        !!type && offer(ITEMS, "Failed items", href(["targets", name, "items"])),
        origin !== "variables" && offer(REMOVE, "Remove", () => remove(name), "warn"),
    );
}

const lines = (texts) => texts.length > 0 && texts.map((text) => h(".text-break", userText(text)));

const bucketLink = (name) => h("a", { href: href(["buckets", name, "settings"]) }, userText(name));

const item = (target) =>
    h(
        "li.list-group-item.py-3",
        h(
            ".actions.justify-content-between.mb-2",
            actions(
                h("h3.h6.fw-semibold.mb-0", userText(target.name)),
                badge(target.type ?? "not defined here"),
                target.origin === "variables" && badge("from variables", "info"),
                !!target.fault && badge("failing", "danger"),
            ),
            controls(target),
        ),
        facts([
            ["Fault", target.fault && userText(target.fault)],
            ["Rights", !!target.deniedRules && target.deniedRules.map(deniedRule)],
            ["Never sent", !!target.unsentEvents && lines(target.unsentEvents)],
            ["Retrying", target.retrying > 0 && count(target.retrying, "item")],
            ["Set aside", target.setAside > 0 && count(target.setAside, "item")],
            ["Backlog", count(target.backlog, "record")],
            ["Lag", duration(target.lagSeconds)],
            [
                "Overruns",
                target.overruns > 0 && [
                    `${target.overruns}`,
                    detail("The feed has dropped records before their delivery."),
                ],
            ],
            ["Buckets", target.buckets.length > 0 ? actions(target.buckets.map(bucketLink)) : "None"],
            ["ARNs", target.arns.length > 0 && lines(target.arns)],
            ["Settings", lines(Object.entries(target.settings).map((pair) => pair.join(" = ")))],
        ]),
    );

export async function targetsCard(signal) {
    const { targets } = await admin(LIST, {}, { signal });
    return card(
        "Defined targets",
        targets.length > 0
            ? h("ul.list-group.list-group-flush", targets.map(item))
            : empty("tower-broadcast", "There are no targets. Add one, and name it in a bucket's settings."),
        { flush: true },
    );
}
