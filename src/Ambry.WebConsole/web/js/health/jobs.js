import { admin, call, mayAdmin } from "../kit/api.js";
import { button, check, rowButton, select } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { note, notify } from "../kit/feedback.js";
import { bytes, count, number, time } from "../kit/format.js";
import { badge, card, empty, facts, heading, meter, region, table } from "../kit/layout.js";
import { href, reload } from "../kit/routes.js";
import { detail, REFRESH, when } from "./parts.js";

const PROGRESS_REFRESH = 2_000;
const STATE_KINDS = { running: "info", done: "success", found: "warning", failed: "danger", interrupted: "warning" };

export const stateOf = ({ state }) => badge(state === "found" ? "found problems" : state, STATE_KINDS[state]);
export const mayCancel = (job) => job.state === "running" && mayAdmin("DELETE /jobs/{id}");

/** A counter "x of" is the total of the counter "x". The API calls keys names. */
function progressOf({ counters, state }) {
    const names = Object.keys(counters).filter((name) => !name.endsWith(" of"));
    const bounded = names.find((name) => counters[`${name} of`] > 0);
    const describe = (name) =>
        `${name === "names" ? "keys" : name}: ${number(counters[name])}${name === bounded ? ` of ${number(counters[`${name} of`])}` : ""}`;
    return (
        names.length > 0 && [
            h(
                ".d-flex.flex-wrap.column-gap-3",
                names.map((name) => h("span", describe(name))),
            ),
            state === "running" && bounded && meter("Progress", counters[bounded] / counters[`${bounded} of`]),
        ]
    );
}

/** The arguments of `dialog` or `change`. */
export const cancelDialog = (job) => [
    "Cancel the job",
    h("p", `The job '${job.kind}' stops. The work that it has done is not undone.`),
    {
        label: "Cancel job",
        cancel: "Keep running",
        danger: true,
        submit: () => admin("DELETE /jobs/{id}", { id: job.id }),
    },
];

const cancel = (job) => change(...cancelDialog(job));

/** Only the jobs of gateways can be opened and cancelled. */
export const jobsTable = (jobs, isOwn = false) =>
    table(
        "Jobs",
        [
            [
                "Job",
                (job) => [
                    isOwn ? h("a", { href: href(["health", "jobs", job.id]) }, job.kind) : job.kind,
                    detail(job.line),
                ],
            ],
            ["State", stateOf],
            ["Progress", progressOf, "wide-only small"],
            ["Started", (job) => when(job.startedAt), "wide-only"],
            isOwn &&
                jobs.some(mayCancel) && [
                    "",
                    (job) => mayCancel(job) && rowButton(`Cancel ${job.kind}`, "stop", () => cancel(job)),
                    "number",
                ],
        ],
        jobs,
        empty("list-check", "No job has run yet."),
    );

async function verify() {
    const { buckets } = await call("GET", "buckets");
    change(
        "Verify objects",
        [
            h("p", "The job checks that every object still has its data. It changes nothing."),
            select("Bucket", "bucket", [["", "All buckets"], ...buckets.map((bucket) => bucket.name)]),
            check("Read all content", "content", {
                help: "This also compares the checksums, and takes as long as a download of everything.",
            }),
        ],
        {
            label: "Start",
            submit: ({ bucket, content }) =>
                admin("POST /mapping/verify", { bucket: bucket || null, content: !!content }),
        },
    );
}

async function backUp() {
    await admin("POST /mapping/backups/take");
    reload();
}

async function compact() {
    notify("Compaction has started. Keep this browser tab open until it ends.");
    const { bytesFreed, failed } = await admin("POST /compact");
    if (failed > 0)
        throw new Error(
            `Compaction freed ${bytes(bytesFreed)}, but failed in ${count(failed, "partition")}. The server's log has the cause.`,
        );
    notify(`Compaction freed ${bytes(bytesFreed)}.`);
}

const backupsPart = (signal) =>
    region(
        async () => {
            const { backups, fault, intervalSeconds } = await admin("GET /mapping/backups", {}, { signal });
            return [
                fault && h(".px-3.pt-3", note("warning", "The last backup failed: ", userText(fault))),
                table(
                    "Backups",
                    [
                        ["Taken", (backup) => time(backup.takenAt)],
                        ["Items", (backup) => number(backup.items), "number"],
                        ["Size", (backup) => bytes(backup.bytes), "number"],
                    ],
                    backups,
                    empty(
                        "box-archive",
                        `There is no backup yet.${intervalSeconds > 0 ? " The server takes them automatically." : ""}`,
                    ),
                ),
            ];
        },
        { every: REFRESH, signal },
    );

export async function jobsPage(signal) {
    // A gateway without disks has nothing to compact.
    const hasDisks =
        !mayAdmin("GET /status/node") || (await admin("GET /status/node", {}, { signal })).disks.length > 0;
    const offer = (route, label, action, icon) => mayAdmin(route) && button(label, action, { icon, small: true });
    const jobs = region(async () => jobsTable((await admin("GET /jobs/all", {}, { signal })).jobs, true), {
        every: PROGRESS_REFRESH,
        signal,
    });
    const controls = [
        offer("POST /mapping/verify", "Verify objects", verify, "check-double"),
        offer("POST /mapping/backups/take", "Back up metadata", backUp, "box-archive"),
        hasDisks && offer("POST /compact", "Compact", compact, "compress"),
    ];
    return [
        card("Recent jobs", jobs, { flush: true, controls }),
        mayAdmin("GET /mapping/backups") && card("Metadata backups", backupsPart(signal), { flush: true }),
    ];
}

export const jobPage = (id, above, signal) => [
    heading("Job", { above }),
    region(
        async () => {
            const job = await admin("GET /jobs", { id }, { signal });
            return [
                card(
                    job.kind,
                    facts([
                        ["State", stateOf(job)],
                        ["Result", job.line && userText(job.line)],
                        ["Progress", progressOf(job)],
                        ["Started", time(job.startedAt)],
                        ["Ended", job.endedAt && time(job.endedAt)],
                        ["Id", h("code", job.id)],
                    ]),
                    {
                        controls:
                            mayCancel(job) && button("Cancel job", () => cancel(job), { kind: "warn", small: true }),
                    },
                ),
                job.findings.length > 0 &&
                    card(
                        "Findings",
                        h(
                            "ul.list-group.list-group-flush",
                            job.findings.map((line) => h("li.list-group-item", userText(line))),
                        ),
                        {
                            flush: true,
                            controls:
                                job.findingCount > job.findings.length &&
                                `The first ${number(job.findings.length)} of ${number(job.findingCount)}`,
                        },
                    ),
            ];
        },
        { every: PROGRESS_REFRESH, signal },
    ),
];
