import { DELETED_BUCKETS } from "../health/space.js";
import { allowed, ApiError, call, mayAdmin, session } from "../kit/api.js";
import { button, check, field } from "../kit/controls.js";
import { dialog } from "../kit/dialogs.js";
import { fill, h, userText } from "../kit/dom.js";
import { bytes, count, number, time } from "../kit/format.js";
import { actions, badge, card, empty, heading, muted, table } from "../kit/layout.js";
import { go, href, reload } from "../kit/routes.js";
import { putSetting, s3 } from "../kit/s3.js";
import { folderHref } from "../objects/paths.js";
import { COUNT, countUsage, QUOTA, setQuota } from "./quota.js";

const ROWS_MAX = 500;

export const badgesOf = (bucket) => [
    bucket.publicBy && badge(`Public by ${bucket.publicBy}`, "warning"),
    bucket.isVersioned && badge("Versioned", "info"),
    bucket.isLocked && badge("Object lock"),
    bucket.isEncrypted && badge("Encrypted", "success"),
];

/** The caller's own rights in a bucket. */
export function accessOf({ mayList, mayRead, mayWrite, prefixes }) {
    const words = [(mayRead || mayList) && (mayRead ? "read" : "list"), mayWrite && "write"].filter(Boolean);
    const where =
        prefixes.length > 0 && !prefixes.includes("") ? " in some folders" : words.length === 1 ? " only" : "";
    const text = words.length > 0 ? words.join(" and ") + where : where ? `list${where}` : "no access";
    return text[0].toUpperCase() + text.slice(1);
}

function create(existing) {
    let created;
    const submit = async ({ name, versioning, lock, quota }) => {
        // In us-east-1, S3 reports success for a bucket that its owner already has.
        if (existing.some((bucket) => bucket.name === name)) throw new ApiError(409, "This bucket exists already.");
        const document =
            session.region === "us-east-1"
                ? undefined
                : { CreateBucketConfiguration: { LocationConstraint: session.region } };
        if (created !== name)
            await s3("PUT", name, { document, headers: lock && { "x-amz-bucket-object-lock-enabled": "true" } });
        created = name;
        if (versioning) await putSetting(name, "versioning", { VersioningConfiguration: { Status: "Enabled" } });
        if (quota) await setQuota(name, { bytes: quota });
    };
    dialog(
        "Create a bucket",
        [
            field("Name", "name", {
                required: true,
                pattern: "[^\\/]+",
                help: "3 to 63 lower-case letters, digits, dots and hyphens.",
            }),
            check("Keep versions", "versioning", {
                help: "Overwritten and deleted objects stay until you remove them.",
            }),
            check("Object lock", "lock", {
                help: "Versions can be protected from deletion. This cannot be turned off.",
            }),
            mayAdmin(QUOTA) && field("Quota", "quota", { placeholder: "None", help: "Such as 500GiB." }),
        ],
        { label: "Create", submit },
    ).then(() => created && go(folderHref(created)));
}

const openPath = () =>
    void dialog(
        "Open a path",
        field("Path", "path", {
            required: true,
            placeholder: "bucket/folder/",
            help: "For a place that the list does not show.",
        }),
        {
            label: "Open",
            submit({ path }) {
                const [bucket, ...rest] = path.replace(/^\s*(s3:)?\/*/, "").split("/");
                go(folderHref(bucket, rest.join("/")));
            },
        },
    );

function nameCell(bucket) {
    const places = bucket.prefixes
        .filter(Boolean)
        .map((prefix) =>
            h("div", h("a.small.d-inline-block.py-1", { href: folderHref(bucket.name, prefix) }, userText(prefix))),
        );
    return [
        actions(
            h("a.fw-semibold.text-break", { href: folderHref(bucket.name, bucket.prefixes[0]) }, bucket.name),
            badgesOf(bucket),
        ),
        places,
        h(".d-md-none.small", muted(accessOf(bucket))),
    ];
}

/** The first visit of an operator starts the count, and every write keeps it from then on. */
function countNote(signal) {
    const element = h(".card-footer", { role: "status" }, muted("Counting the objects once…"));
    countUsage({ signal, progress() {} }).then(
        () => signal.aborted || reload(),
        (fault) => fill(element, muted("The sizes are not counted yet: ", userText(fault.message))),
    );
    return element;
}

export async function listPage(signal) {
    const [{ buckets, usage }, may] = await Promise.all([
        call("GET", "buckets", { query: { usage: "" } }),
        allowed({ create: ["s3:CreateBucket", "arn:aws:s3:::any-bucket"] }),
    ]);
    const used = new Map(usage?.map((line) => [line.bucket, line]));
    const ofUsage = (show) => (bucket) => (used.has(bucket.name) ? show(used.get(bucket.name)) : "");
    const total = (name) => usage.reduce((sum, line) => sum + line[name], 0);
    const definitions = [
        ["Name", nameCell],
        new Set(buckets.map((bucket) => bucket.owner)).size > 1 && [
            "Account",
            (bucket) => userText(bucket.owner),
            "wide-only",
        ],
        used.size > 0 && ["Objects", ofUsage((line) => number(line.objects)), "number wide-only"],
        used.size > 0 && [
            "Size",
            ofUsage((line) => [
                bytes(line.bytes),
                line.quota.bytes != null && muted(` of ${bytes(line.quota.bytes)}`),
                h(".d-md-none.small", muted(count(line.objects, "object"))),
            ]),
            "number",
        ],
        ["Your access", accessOf, "wide-only ps-5"],
        ["Created", (bucket) => muted(time(bucket.createdAt)), "number wide-only"],
    ];
    const rows = h("div");
    const show = (text) => {
        const found = buckets.filter((bucket) => bucket.name.includes(text.trim().toLowerCase()));
        fill(
            rows,
            table(
                "Buckets",
                definitions,
                found.slice(0, ROWS_MAX),
                empty("magnifying-glass", "No bucket has such a name."),
            ),
            found.length > ROWS_MAX &&
                h(
                    ".card-footer",
                    muted(`The first ${ROWS_MAX} of ${number(found.length)}. Type a name to find the others.`),
                ),
        );
    };
    show("");
    const search = h("input.form-control", {
        type: "search",
        placeholder: "Find a bucket",
        "aria-label": "Find a bucket",
        oninput: ({ target }) => show(target.value),
    });
    const none = may.create
        ? "A bucket holds objects. Create the first one."
        : "No bucket is open to you. If you were given a path, open it.";
    return [
        heading("Buckets", {
            about: used.size > 0 && `${count(total("objects"), "object")}, ${bytes(total("bytes"))}`,
            controls: [
                mayAdmin(DELETED_BUCKETS) && button("Deleted buckets", href(["buckets"], { deleted: 1 })),
                button("Open a path", openPath),
                may.create && button("Create bucket", () => create(buckets), { kind: "primary", icon: "plus" }),
            ],
        }),
        card(
            null,
            buckets.length > 0
                ? [h(".search-bar.border-bottom", search), rows, !usage && mayAdmin(COUNT) && countNote(signal)]
                : empty("bucket", none),
            {
                flush: true,
            },
        ),
    ];
}
