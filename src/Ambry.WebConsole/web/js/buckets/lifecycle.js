import { admin, mayAdmin } from "../kit/api.js";
import { button, check, field, form, pairsEditor, submitButton } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { fill, h, userText } from "../kit/dom.js";
import { bytes, count, number, time } from "../kit/format.js";
import { badge, card, empty, table } from "../kit/layout.js";
import { list } from "../kit/xml.js";
import { ruleList } from "./rules.js";

const DRY_RUN = "POST /buckets/{bucket}/lifecycle/dry-run";
const REPORT = "GET /buckets/{bucket}/lifecycle";

const filterOf = (rule) => rule.Filter?.And ?? (rule.Filter || { Prefix: rule.Prefix });
const lines = (...texts) => texts.filter(Boolean).map((text) => h("div", userText(text)));

/** Leaves out the empty members, and returns undefined if none remains. */
function compact(value) {
    const members = Object.entries(value).filter(([, member]) => list(member).length > 0);
    return members.length > 0 ? Object.fromEntries(members) : undefined;
}

function scopeOf(rule) {
    const { Prefix, Tag, ObjectSizeGreaterThan: least, ObjectSizeLessThan: most } = filterOf(rule);
    return lines(
        Prefix ? `${Prefix}…` : "All keys",
        ...list(Tag).map((tag) => `tagged ${tag.Key}=${tag.Value}`),
        least && `above ${bytes(least)}`,
        most && `below ${bytes(most)}`,
    );
}

const effectsOf = ({ Expiration: current, NoncurrentVersionExpiration: old, AbortIncompleteMultipartUpload: upload }) =>
    lines(
        current?.Days && `Objects after ${count(current.Days, "day")}`,
        current?.Date && `Objects from ${current.Date.slice(0, 10)}`,
        old &&
            `Old versions${old.NoncurrentDays ? ` after ${count(old.NoncurrentDays, "day")}` : ""}${old.NewerNoncurrentVersions ? `, except the newest ${old.NewerNoncurrentVersions}` : ""}`,
        current?.ExpiredObjectDeleteMarker === "true" && "Delete markers without versions",
        upload && `Unfinished uploads after ${count(upload.DaysAfterInitiation, "day")}`,
    );

function toRule(values, tags, hasOldFilter) {
    const Tag = tags.map(([Key, Value]) => ({ Key, Value }));
    const filter =
        compact({ Prefix: values.prefix, Tag, ObjectSizeGreaterThan: values.least, ObjectSizeLessThan: values.most }) ??
        {};
    const isPrefix = Object.keys(filter).every((name) => name === "Prefix");
    return {
        ID: values.id,
        Status: values.enabled ? "Enabled" : "Disabled",
        // One document cannot mix the two forms of a filter.
        ...(hasOldFilter && isPrefix
            ? { Prefix: values.prefix }
            : { Filter: Object.values(filter).flat().length > 1 ? { And: filter } : filter }),
        Expiration: compact({
            Days: values.days,
            Date: values.date && `${values.date}T00:00:00Z`,
            ExpiredObjectDeleteMarker: values.markers && "true",
        }),
        NoncurrentVersionExpiration: compact({ NoncurrentDays: values.oldDays, NewerNoncurrentVersions: values.kept }),
        AbortIncompleteMultipartUpload: compact({ DaysAfterInitiation: values.uploadDays }),
    };
}

function editRule(rules, old, hasOldFilter) {
    const filter = filterOf(old ?? {});
    const amount = (label, name, value, min = 1) => field(label, name, { type: "number", min, value });
    const tags = pairsEditor(
        "Tag",
        list(filter.Tag).map((tag) => [tag.Key, tag.Value]),
    );
    change(
        "Lifecycle rule",
        [
            field("Rule name", "id", { value: old?.ID, required: true }),
            field("Prefix", "prefix", { value: filter.Prefix, placeholder: "All keys" }),
            amount("Delete objects after days", "days", old?.Expiration?.Days),
            amount("Delete old versions after days", "oldDays", old?.NoncurrentVersionExpiration?.NoncurrentDays),
            amount(
                "Abort unfinished uploads after days",
                "uploadDays",
                old?.AbortIncompleteMultipartUpload?.DaysAfterInitiation,
            ),
            h(
                "details.mb-3",
                h("summary.mb-2", "More filters and actions"),
                tags,
                amount("Only above bytes", "least", filter.ObjectSizeGreaterThan, 0),
                amount("Only below bytes", "most", filter.ObjectSizeLessThan),
                field("Delete objects from a date", "date", {
                    type: "date",
                    value: old?.Expiration?.Date?.slice(0, 10),
                }),
                amount(
                    "Old versions that always stay",
                    "kept",
                    old?.NoncurrentVersionExpiration?.NewerNoncurrentVersions,
                ),
                check("Remove delete markers without versions", "markers", {
                    checked: old?.Expiration?.ExpiredObjectDeleteMarker === "true",
                }),
            ),
            check("Enabled", "enabled", {
                checked: old?.Status === "Enabled",
                help: "An enabled rule starts to delete within seconds. Try a dry run first.",
            }),
        ],
        { submit: (values) => rules.replace(old, toRule(values, tags.pairs(), hasOldFilter)) },
    );
}

function dryRunCard(bucket) {
    const result = h("div", { role: "status" });
    const run = async ({ days, disabled }) => {
        let job = await admin(DRY_RUN, { bucket, days, disabled: Boolean(disabled) });
        while (job.state === "running" && result.isConnected) {
            fill(result, h("p.mt-3", `Read ${count(job.counters.scanned ?? 0, "version")}…`));
            job = await admin("GET /jobs", { id: job.id, wait: "1s" });
        }
        const total =
            job.state === "done"
                ? `${count(job.counters.due ?? 0, "item")} would be removed, `
                : `The run is ${job.state}: `;
        fill(result, h("p.mt-3.fw-semibold", total, job.line), lines(...job.findings));
    };
    return card("Dry run", [
        form(
            run,
            field("Days from now", "days", {
                type: "number",
                min: 0,
                value: 0,
                required: true,
                class: "w-auto",
                help: "A dry run counts the items that are due on that day.",
            }),
            check("Include disabled rules", "disabled", { checked: true }),
            submitButton("Start dry run", { kind: "plain", icon: "play" }),
        ),
        result,
    ]);
}

async function reportCard(bucket) {
    const { removed } = await admin(REPORT, { bucket });
    return (
        removed.length > 0 &&
        card(
            "Removed so far",
            table(
                "Removals",
                [
                    ["Pass", (row) => time(row.pass)],
                    ["Rule", (row) => userText(row.rule)],
                    ["Kind", (row) => row.kind, "wide-only"],
                    ["Count", (row) => number(row.count), "number"],
                    ["Size", (row) => bytes(row.bytes), "number"],
                ],
                removed,
            ),
            { flush: true },
        )
    );
}

export async function lifecyclePage({ name, may }) {
    const rules = ruleList(name, "lifecycle", "LifecycleConfiguration", "Rule");
    const present = await rules.read();
    const edit = (old) =>
        editRule(
            rules,
            old,
            present.some((rule) => rule !== old && "Prefix" in rule),
        );
    return [
        card(
            "Rules",
            table(
                "Lifecycle rules",
                [
                    [
                        "Rule",
                        (rule) => [
                            userText(rule.ID ?? ""),
                            " ",
                            badge(rule.Status, rule.Status === "Enabled" ? "success" : "secondary"),
                            h(".d-md-none.small", scopeOf(rule)),
                        ],
                    ],
                    ["Applies to", scopeOf, "wide-only"],
                    ["Removes", effectsOf],
                    may.PutLifecycleConfiguration && ["", (rule) => rules.buttons(rule, rule.ID, edit)],
                ],
                present,
                empty("hourglass-half", "Rules remove old objects, versions and unfinished uploads."),
            ),
            {
                flush: true,
                controls: may.PutLifecycleConfiguration && button("Add rule", () => edit(), { small: true }),
            },
        ),
        present.length > 0 && mayAdmin(DRY_RUN) && mayAdmin("GET /jobs") && dryRunCard(name),
        mayAdmin(REPORT) && (await reportCard(name)),
    ];
}
