// The form that starts an import or its plan. The source's keys exist only in its fields and in one request's body.
import { admin } from "../kit/api.js";
import { button, check, field, form, select, submitButton } from "../kit/controls.js";
import { fill, h } from "../kit/dom.js";
import { failure } from "../kit/feedback.js";
import { actions, card } from "../kit/layout.js";

// With "off", a browser would fill in the password that it has saved for the console.
const SECRET = { type: "password", autocomplete: "new-password" };

const WAIVERS = [
    ["etags", "Content that contradicts its ETag in two equal reads"],
    ["hidden-keys", "No search for the keys that MinIO hides"],
    ["local-changes", "Changes here that keep the source's state out"],
    ["settings", "Settings that do not arrive"],
    ["tags", "Tags that the source denies"],
    ["users", "Identities and policies that do not arrive"],
    ["versions", "Versions that the source denies"],
];

function toRequest(values, dryRun) {
    const text = (name) => values[name].trim() || undefined;
    return {
        from: text("from"),
        accessKey: text("accessKey"),
        secretKey: values.secretKey || undefined,
        sessionToken: text("sessionToken"),
        authority: text("authority"),
        name: text("name"),
        buckets: values.buckets.match(/[^\s,]+/g) ?? undefined,
        into: text("into"),
        users: values.users ? values.users === "yes" : undefined,
        bandwidth: text("bandwidth"),
        fallback: !!values.fallback,
        remove: !!values.remove,
        verifyContent: !!values.verifyContent,
        restore: !!values.restore,
        applySettings: !!values.applySettings,
        addressing: values.addressing,
        waive: WAIVERS.map(([kind]) => kind).filter((kind) => values[`waive-${kind}`]),
        dryRun,
    };
}

const moreFields = () =>
    h(
        "details.mb-3",
        h("summary.mb-2", "More options"),
        field("Session token", "sessionToken", { ...SECRET, help: "For temporary keys." }),
        field("CA certificate", "authority", {
            rows: 3,
            class: "font-monospace",
            help: "In PEM format. It replaces the system's roots for this source.",
        }),
        select("Addressing", "addressing", [
            ["auto", "Automatic"],
            ["path", "Path style"],
            ["virtual", "Virtual hosts"],
        ]),
        field("Name", "name", { help: "By default the source's HOST-PORT, or the folder's name." }),
        field("Buckets", "buckets", { help: "Separate the names with commas. By default all buckets." }),
        field("Into bucket", "into", {
            help: "A whole folder becomes this one bucket. Otherwise each subfolder becomes a bucket.",
        }),
        select(
            "Users",
            "users",
            [
                ["", "Only with all buckets"],
                ["yes", "Import"],
                ["no", "Do not import"],
            ],
            { help: "MinIO's users, groups, policies and service accounts, with their present secrets." },
        ),
        field("Bandwidth", "bandwidth", { help: "Bytes per second, such as 50MiB. By default there is no limit." }),
        check("Remove what the source no longer has", "remove", {
            help: "Deletes the imported versions that were since deleted at the source.",
        }),
        check("Verify content", "verifyContent", { help: "The comparison reads all content on both sides." }),
        check("Restore what was changed here", "restore", {
            help: "Brings back the objects, tags, settings and users that an earlier run made.",
        }),
        check("Apply settings to objects that were here", "applySettings", {
            help: "The source's policy, lifecycle rules and object lock may publish, expire and lock them.",
        }),
        h(
            "fieldset",
            h("legend.form-label", "Waive these problems"),
            WAIVERS.map(([kind, label]) => check(label, `waive-${kind}`, { help: `Reported with --waive ${kind}.` })),
        ),
    );

export function sourceCard(onStarted) {
    const problem = h("div");
    async function start(dryRun) {
        if (!element.reportValidity()) return;
        fill(problem);
        const body = toRequest(Object.fromEntries(new FormData(element)), dryRun);
        const job = await admin("POST /imports", {}, { body }).catch((fault) => fill(problem, failure(fault)));
        if (!job) return;
        if (!dryRun) element.querySelectorAll("[type=password]").forEach((input) => (input.value = ""));
        await onStarted(job);
    }

    // The Enter key shows the plan, which changes nothing.
    const element = form(
        () => start(true),
        field("Address or folder", "from", {
            required: true,
            help: "Such as https://minio.example.com:9000, or the absolute path of a folder on the server.",
        }),
        field("Access key", "accessKey", { help: "A key of the source. A folder needs none." }),
        field("Secret key", "secretKey", SECRET),
        check("Fall back to the source", "fallback", {
            help: [
                "Clients can switch to this store before the copy ends. A key that has not arrived is read from the source, until you finish the import. ",
                h("strong", "Stop all writes at the source first."),
            ],
        }),
        moreFields(),
        problem,
        actions(
            submitButton("Show the plan", { kind: "plain" }),
            button("Start", () => start(false), { kind: "primary" }),
        ),
    );
    return card("Source", element);
}
