// A bucket's replication rules, and the counts of its versions by status.
import { detail } from "../health/parts.js";
import { admin, ApiError, mayAdmin, session } from "../kit/api.js";
import { button, check, field, rowButton } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { fill, h, userText } from "../kit/dom.js";
import { bytes, count, number } from "../kit/format.js";
import { badge, card, facts, table } from "../kit/layout.js";
import { getSetting, putSetting } from "../kit/s3.js";
import { list } from "../kit/xml.js";
import { S3 } from "../targets/list.js";
import { targetField } from "./events.js";

const COUNT = "GET /buckets/{name}/replication";
const FAILURES_SHOWN = 100;
const BUCKET_ARN = "arn:aws:s3:::";

const status = (isOn) => ({ Status: isOn ? "Enabled" : "Disabled" });
const isOn = (element) => element?.Status === "Enabled";
const usesRole = (rule) => rule.Destination.Bucket.startsWith(BUCKET_ARN);
const nameOf = (role) => role.split("/").at(-1);

async function read(bucket) {
    const stored = await getSetting(bucket, "replication");
    return { role: stored?.Role ?? "", rules: list(stored?.Rule) };
}

const write = (bucket, Role, Rule) =>
    putSetting(bucket, "replication", Rule.length > 0 && { ReplicationConfiguration: { Role, Rule } });

/** A document has one Role, so a rule for a further target names its target in MinIO's form of the destination. */
async function append(bucket, values) {
    const { role, rules } = await read(bucket);
    const [target, destination] = [values.target.trim(), values.destination.trim()];
    if (/[:/]/.test(target)) throw new ApiError(400, "Enter the name of the target, not its ARN.");
    const Role = rules.some(usesRole) ? role : `arn:aws:iam::${session.accountNumber}:role/${target}`;
    const rule = {
        Priority: Math.max(0, ...rules.map((one) => Number(one.Priority ?? 0))) + 1,
        ...status(true),
        Filter: { Prefix: values.prefix },
        Destination: {
            Bucket:
                nameOf(Role) === target ? BUCKET_ARN + destination : `arn:minio:replication::${target}:${destination}`,
        },
        DeleteMarkerReplication: status(values.markers),
        ExistingObjectReplication: status(values.existing),
        SourceSelectionCriteria: values.kms && { SseKmsEncryptedObjects: status(true) },
    };
    await write(bucket, Role, [...rules, rule]);
}

async function add(bucket) {
    const fields = [
        h("p", "Both buckets need versioning."),
        await targetField((type) => type === S3),
        field("Destination bucket", "destination", { required: true, help: "It must exist at the target." }),
        field("Prefix", "prefix", { help: "Empty means all keys." }),
        check("Existing objects", "existing", { checked: true }),
        check("Delete markers", "markers", { checked: true }),
        check("Objects with SSE-KMS", "kms"),
    ];
    change("Replication rule", fields, { submit: (values) => append(bucket, values) });
}

function remove(bucket, { ID }) {
    const submit = async () => {
        const { role, rules } = await read(bucket);
        await write(
            bucket,
            role,
            rules.filter((one) => one.ID !== ID),
        );
    };
    const warning = h("p", "Its pending versions are not sent. The replicas at the target stay.");
    change("Remove this rule", warning, { label: "Remove", danger: true, submit });
}

function destinationOf(role, rule) {
    const [target, bucket] = rule.Destination.Bucket.split(":").slice(4);
    return `${usesRole(rule) ? nameOf(role) : target}/${bucket}`;
}

function scopeOf(rule) {
    const filter = rule.Filter?.And ?? rule.Filter ?? rule;
    const extras = [
        ...list(filter.Tag).map(({ Key, Value }) => `tag ${Key}=${Value}`),
        isOn(rule.ExistingObjectReplication) && "existing objects",
        isOn(rule.DeleteMarkerReplication) && "delete markers",
        isOn(rule.DeleteReplication) && "deletions of versions",
        isOn(rule.SourceSelectionCriteria?.ReplicaModifications) && "changes of replicas",
    ];
    return [filter.Prefix ? userText(`${filter.Prefix}…`) : "All keys", detail(extras.filter(Boolean).join(", "))];
}

const FAILURE_COLUMNS = [
    ["Failed version", (one) => (one.key ? [userText(one.key), detail(one.versionId)] : "Unknown")],
    ["Reason", (one) => userText(one.reason)],
];

/** The count reads every version, so it runs only on request, and stops when the user leaves the page. */
async function countInto(result, name) {
    const sum = { completed: 0, pending: 0, pendingBytes: 0, failed: 0, replicas: 0, uncovered: 0 };
    const warnings = new Set();
    let [failures, from] = [[], undefined];
    do {
        const page = await admin(COUNT, { name, from });
        for (const key of Object.keys(sum)) sum[key] += page[key] ?? 0;
        for (const warning of page.warnings ?? []) warnings.add(warning);
        [failures, from] = [[...failures, ...page.failures].slice(0, FAILURES_SHOWN), page.next];
        fill(
            result,
            h("p.mt-3.mb-2", { role: "status" }, from ? "Counting…" : "The count is complete."),
            facts([
                ["Completed", number(sum.completed)],
                ["Pending", `${count(sum.pending, "version")}, ${bytes(sum.pendingBytes)}`],
                ["Failed", number(sum.failed)],
                ["Replicas", number(sum.replicas)],
                ["Sent by no rule", sum.uncovered > 0 && number(sum.uncovered)],
                ["Warnings", warnings.size > 0 && [...warnings].map((text) => h("div", userText(text)))],
            ]),
            table("Failed versions", FAILURE_COLUMNS, failures, false),
        );
    } while (from && result.isConnected);
}

export async function replicationCard({ name, may }) {
    const { role, rules } = await read(name);
    const mayEdit = may.PutReplicationConfiguration;
    const result = h("div");
    const removal = (rule) =>
        rowButton(`Remove the replication to ${destinationOf(role, rule)}`, "trash", () => remove(name, rule));
    const content = [
        table(
            "Replication rules",
            [
                [
                    "Destination",
                    (rule) => [userText(destinationOf(role, rule)), !isOn(rule) && [" ", badge("Disabled")]],
                ],
                ["Applies to", scopeOf],
                mayEdit && ["", removal],
            ],
            rules,
            h(".card-body", "There are no rules. A rule copies versions to a bucket of another store."),
        ),
        rules.length > 0 &&
            mayAdmin(COUNT) &&
            h(
                ".card-body",
                button("Count versions", () => countInto(result, name), { small: true }),
                result,
            ),
    ];
    return card("Replication", content, {
        flush: true,
        controls: mayEdit && button("Add replication rule", () => add(name), { small: true }),
    });
}
