// Why the disks are not empty, and the operators' part of undo.
import { admin, ApiError, mayAdmin, orNull } from "../kit/api.js";
import { button } from "../kit/controls.js";
import { change, dialog, typedConfirmation } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { bytes, count, duration, number, time } from "../kit/format.js";
import { card, empty, facts, heading, muted, table } from "../kit/layout.js";
import { href, reload } from "../kit/routes.js";
import { runTask } from "../kit/tasks.js";

const [ENABLE, ERASE] = ["POST /undo/enable", "POST /undo/erase"];
export const RESTORE_BUCKET = "POST /undo/buckets/{bucket}/restore";
export const DELETED_BUCKETS = "GET /undo/buckets";
const FINDINGS_SHOWN = 5;

/** Shows a job until it ends. Behind a load balancer, another gateway may answer and not know the job. */
const follow = (title, job, describe) =>
    void runTask(title, async ({ signal, progress, remark }) => {
        signal.addEventListener("abort", () => admin("DELETE /jobs/{id}", { id: job.id }).catch(() => null));
        while (job.state === "running") {
            progress(describe(job.counters));
            const next = await admin("GET /jobs", { id: job.id, wait: "1s" }, { signal }).catch(orNull(403, 404));
            if (!next) return "The job goes on; see Health, Jobs.";
            job = next;
        }
        job.findings.slice(0, FINDINGS_SHOWN).forEach((finding) => remark(userText(finding)));
        if (job.findings.length > FINDINGS_SHOWN) remark("For the rest, see Health, Jobs.");
        if (job.state !== "done") throw new ApiError(409, job.line);
        return `${describe(job.counters)} ${job.line && `${job.line}.`}`;
    }).then(reload);

const free = (space) =>
    void dialog(
        "Give the space back",
        [
            h(
                "p",
                `${count(space.keptObjects, "deleted or overwritten object")} of all accounts, and all deleted buckets, can never be restored. Then the disks are compacted.`,
            ),
            typedConfirmation("erase"),
        ],
        {
            label: "Erase",
            danger: true,
            submit: async () =>
                follow(
                    "Give the space back",
                    await admin(ERASE, { all: true }),
                    (done) =>
                        `Erased ${count(done.erased ?? 0, "object")}, freed ${bytes(done["bytes freed"] ?? 0)}. Background compaction may free more.`,
                ),
        },
    );

const enable = () =>
    change(
        "Turn undo on",
        h("p", "Every gateway must run this release first. Earlier releases then refuse the store."),
        { label: "Turn on", submit: () => admin(ENABLE) },
    );

function reach({ undo, reachesBackTo, retentionSeconds, affordableSeconds, shortened }) {
    if (undo !== "on")
        return undo === "off" ? "Undo is off." : "Undo is paused until every metadata replica answers and has room.";
    const lost = shortened?.buckets.map((one) => `${one.bucket} until ${time(one.reachesBackTo)}`).join(", ");
    return [
        `${time(shortened?.othersReachBackTo ?? reachesBackTo)}, and at most ${duration(retentionSeconds)}.`,
        shortened && `But ${count(shortened.count, "bucket")} lost objects before the end of the retention: ${lost}.`,
        affordableSeconds != null &&
            `The store is filling up, so the buckets that keep most may keep only ${duration(affordableSeconds)}.`,
    ]
        .filter(Boolean)
        .join(" ");
}

export const spaceCard = ({ space }) =>
    space &&
    card(
        "Space",
        [
            facts([
                ["Live", bytes(space.liveBytes)],
                ["Kept for undo", `${bytes(space.keptBytes)} in ${count(space.keptObjects, "object")}`],
                ["Waiting for compaction", bytes(space.compactableBytes)],
                ["Undo reaches back to", reach(space)],
            ]),
            muted(
                "Estimates, without replicas and parity. A deleted copy counts as kept although it shares its content.",
            ),
            space.isHeldBySnapshots &&
                muted("Snapshots of the file system hold deleted content, so erasing it would return no space."),
        ],
        {
            controls:
                space.undo === "off"
                    ? space.retentionSeconds > 0 && mayAdmin(ENABLE) && button("Turn undo on", enable, { small: true })
                    : space.keptObjects + space.compactableBytes > 0 &&
                      !space.isHeldBySnapshots &&
                      mayAdmin(ERASE) &&
                      button("Give the space back", () => free(space), { small: true }),
        },
    );

const restore = ({ name, id }) =>
    void dialog(
        "Restore the bucket",
        h(
            "p",
            userText(name),
            " comes back with its policy, its settings, and the objects that were deleted last. Lifecycle and replication rules return disabled. Rules for events and the objects' ACLs do not return.",
        ),
        {
            label: "Restore",
            submit: async () =>
                follow(
                    ["Restore ", userText(name)],
                    await admin(RESTORE_BUCKET, { bucket: `${name}@${id}` }),
                    (done) => `Restored ${count(done.restored ?? 0, "object")}.`,
                ),
        },
    );

export async function deletedBucketsPage() {
    const definitions = [
        ["Name", (row) => userText(row.name), "text-break"],
        ["Account", (row) => userText(row.account), "wide-only"],
        ["Deleted", (row) => time(row.deletedAt)],
        ["By", (row) => userText(row.deletedBy || "–"), "wide-only"],
        ["Objects", (row) => number(row.objects), "number"],
        [
            "",
            (row) =>
                mayAdmin(RESTORE_BUCKET) &&
                !row.recreatedAt &&
                button("Restore", () => restore(row), { small: true, "aria-label": `Restore ${row.name}` }),
            "number",
        ],
    ];
    const { buckets } = await admin(DELETED_BUCKETS);
    const [gone, back] = [buckets.filter((row) => !row.recreatedAt), buckets.filter((row) => row.recreatedAt)];
    return [
        heading("Deleted buckets", { above: [["Buckets", href(["buckets"])]] }),
        card(
            null,
            table("Deleted buckets", definitions, gone, empty("trash", "No deleted bucket is waiting to be restored.")),
            {
                flush: true,
            },
        ),
        back.length > 0 &&
            h(
                "details",
                h("summary.mb-2", `${count(back.length, "bucket")} restored or created again`),
                h(
                    "p",
                    "Undo still keeps their earlier objects. ",
                    h("code", "ambryctl undo buckets"),
                    " lists their ids.",
                ),
                card(null, table("Buckets that exist again", definitions, back), { flush: true }),
            ),
    ];
}
