// The imports that are not complete.
import { stateOf } from "../health/jobs.js";
import { detail } from "../health/parts.js";
import { admin, mayAdmin } from "../kit/api.js";
import { button } from "../kit/controls.js";
import { dialog, typedConfirmation } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { note, report } from "../kit/feedback.js";
import { count, time } from "../kit/format.js";
import { actions, card } from "../kit/layout.js";
import { href } from "../kit/routes.js";

const FINISH = "POST /imports/{name}/finish";
const FREE = "POST /imports/free";
const CONFIRM = "POST /imports/confirm";
const BUCKETS_SHOWN = 5;

function force(name, onStarted) {
    const content = [
        h("p", "The import and its fall-back end without a comparison. Objects that have not arrived stay missing."),
        typedConfirmation(name),
    ];
    const submit = () => admin(FINISH, { name, force: true });
    dialog("Force the finish", content, { label: "Force finish", danger: true, submit })
        .then((job) => job && onStarted(job))
        .catch(report);
}

const controls = (name, onStarted) =>
    actions(
        button("Finish", () => admin(FINISH, { name }).then(onStarted), { small: true }),
        button("Force finish", () => force(name, onStarted), { kind: "warn", small: true }),
    );

const item = ({ name, from, buckets, fallbackSince, job, problems, waived, hindrance }, onStarted) =>
    h(
        "li.list-group-item.actions.justify-content-between.py-3",
        h(
            "div",
            actions(
                h("span.fw-semibold", userText(name)),
                job && stateOf(job),
                job &&
                    mayAdmin("GET /jobs/all") &&
                    h("a.small", { href: href(["health", "jobs", job.id]) }, "Last job"),
            ),
            detail(from),
            detail(buckets.length > BUCKETS_SHOWN ? count(buckets.length, "bucket") : buckets.join(", ")),
            problems + waived > 0 && detail(`${count(problems, "problem")}, ${count(waived, "waived difference")}`),
            fallbackSince && detail(`Falls back to the source since ${time(fallbackSince)}`),
            hindrance && note("warning", hindrance),
        ),
        mayAdmin(FINISH) && controls(name, onStarted),
    );

function free(onStarted) {
    const content = [
        h(
            "p",
            "MinIO's files of each object are removed after its copy is compared. You cannot go back to MinIO afterwards.",
        ),
        typedConfirmation("free"),
    ];
    dialog("Free MinIO's files", content, { label: "Free", danger: true, submit: () => admin(FREE) })
        .then((job) => job && onStarted(job))
        .catch(report);
}

const drivesCard = (onStarted) =>
    card(
        "MinIO's drives",
        "This store lies beside MinIO's files. They take their space until you free them. As a source, they have the name “drives”.",
        {
            controls: button("Free MinIO's files", () => free(onStarted), { kind: "warn", small: true }),
        },
    );

function confirmMove(onStarted) {
    const content = [
        h("p", "The listed differences are accepted. Replicas get all deletions since the move, and all later ones."),
        typedConfirmation("confirm"),
    ];
    dialog("Confirm the move", content, { label: "Confirm", danger: true, submit: () => admin(CONFIRM) })
        .then((job) => job && onStarted(job))
        .catch(report);
}

function moveCard(lines, onStarted) {
    const items = lines.map((line) => h("li.list-group-item", userText(line)));
    const confirm = button("Confirm the move", () => confirmMove(onStarted), { kind: "warn", small: true });
    return card("Differences from MinIO", h("ul.list-group.list-group-flush", items), {
        flush: true,
        controls: mayAdmin(CONFIRM) && confirm,
    });
}

export async function importsCard(onStarted, signal) {
    const { imports, isOnDrives, unconfirmed } = await admin("GET /imports", {}, { signal });
    const list = h(
        "ul.list-group.list-group-flush",
        imports.map((one) => item(one, onStarted)),
    );
    const help = h(
        ".card-footer.small.text-body-secondary",
        "Finishing compares both sides, and ends the import and its fall-back unless something is missing. To copy what is missing, start the import again.",
    );
    return [
        imports.length > 0 && card("Incomplete imports", [list, help], { flush: true }),
        unconfirmed?.length > 0 && moveCard(unconfirmed, onStarted),
        isOnDrives && mayAdmin(FREE) && drivesCard(onStarted),
    ];
}
