import { RESTORE_BUCKET } from "../health/space.js";
import { admin, allowed, mayAdmin, orNull } from "../kit/api.js";
import { button, check, field, select } from "../kit/controls.js";
import { change, dialog, typedConfirmation } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { count } from "../kit/format.js";
import { actions, card, columns, facts } from "../kit/layout.js";
import { go, href } from "../kit/routes.js";
import { getSetting, putSetting, s3 } from "../kit/s3.js";
import { emptyBucket } from "../objects/delete.js";
import { undoNotice, undoText } from "../objects/keeping.js";
import { MODES, MODES_HELP } from "../objects/lock.js";
import { tagsCard } from "../objects/tags.js";
import { eventsCard } from "./events.js";
import { inventoryCard } from "./inventory.js";
import { allowLogDelivery } from "./log-delivery.js";
import { usageCard } from "./quota.js";
import { replicationCard } from "./replication.js";
import { retentionCard } from "./retention.js";
import { scanCard } from "./scan.js";
import { slashesCard } from "./slashes.js";
import { tierCard } from "./tier.js";
import { cacheCard, websiteCard } from "./website.js";

const editable = (title, content, mayEdit, edit, label = "Edit") =>
    card(title, content, { controls: mayEdit && button(label, edit, { small: true }) });

async function versioningCard({ name, may, isLocked }) {
    const { Status } = await s3("GET", name, { query: { versioning: "" } });
    const texts = {
        Enabled: "Overwritten and deleted objects stay as versions, which take space until they are removed.",
        Suspended: "Existing versions stay, but an overwrite or a deletion leaves no new one.",
    };
    const [next, label] = Status === "Enabled" ? ["Suspended", "Suspend"] : ["Enabled", "Enable"];
    const submit = () => putSetting(name, "versioning", { VersioningConfiguration: { Status: next } });
    return editable(
        "Versioning",
        [h("strong", Status ?? "Off", ". "), texts[Status] ?? "An overwrite or a deletion leaves no version."],
        may.PutBucketVersioning && !isLocked,
        () => change(`${label} versioning`, h("p", texts[next]), { label, submit }),
        label,
    );
}

async function lockCard({ name, may }) {
    const lock = await getSetting(name, "object-lock");
    const { Mode, Days, Years } = lock?.Rule?.DefaultRetention ?? {};
    const submit = ({ mode, period, unit }) =>
        putSetting(name, "object-lock", {
            ObjectLockConfiguration: {
                ObjectLockEnabled: "Enabled",
                Rule: mode ? { DefaultRetention: { Mode: mode, [unit]: period } } : undefined,
            },
        });
    const edit = () =>
        change(
            "Object lock",
            [
                !lock && h("p", "Object lock needs versioning. Neither can be turned off afterwards."),
                select("Default retention", "mode", MODES, { value: Mode, help: MODES_HELP }),
                field("Period", "period", { type: "number", min: 1, required: true, value: Days ?? Years ?? 1 }),
                select("Unit", "unit", ["Days", "Years"], { value: Years && "Years" }),
            ],
            { submit },
        );
    const text = Mode
        ? `New versions are kept for ${count(Days ?? Years, Days ? "day" : "year")} in ${Mode.toLowerCase()} mode.`
        : lock
          ? "New versions have no default retention."
          : "Versions cannot be protected from deletion.";
    return editable(
        "Object lock",
        [h("strong", lock ? "Enabled. " : "Off. "), text],
        may.PutBucketObjectLockConfiguration,
        edit,
        lock ? "Edit" : "Enable",
    );
}

async function encryptionCard({ name, may }) {
    const rule = (await getSetting(name, "encryption"))?.Rule || {};
    const { SSEAlgorithm = "", KMSMasterKeyID } = rule.ApplyServerSideEncryptionByDefault ?? {};
    const kinds = new Map([
        [SSEAlgorithm, SSEAlgorithm],
        ["", "None"],
        ["AES256", "SSE-S3"],
        ["aws:kms", "SSE-KMS"],
    ]);
    const submit = ({ kind, key }) => {
        const wanted = kind
            ? { SSEAlgorithm: kind, KMSMasterKeyID: (kind !== "AES256" && key) || undefined }
            : undefined;
        const Rule = { ...rule, ApplyServerSideEncryptionByDefault: wanted };
        return putSetting(
            name,
            "encryption",
            (kind || rule.BlockedEncryptionTypes) && { ServerSideEncryptionConfiguration: { Rule } },
        );
    };
    const edit = async () => {
        const known = mayAdmin("GET /kms/keys") && (await admin("GET /kms/keys").catch(orNull(404, 409)));
        change(
            "Default encryption",
            [
                select("Encryption", "kind", [...kinds], {
                    value: SSEAlgorithm,
                    help: "Existing objects stay as they are. Back up the key ring: nothing opens without it.",
                }),
                field("Master key", "key", {
                    value: KMSMasterKeyID,
                    list: "master-keys",
                    help: "Only for SSE-KMS. Empty means the default key.",
                }),
                h(
                    "datalist",
                    { id: "master-keys" },
                    known?.keys?.map((key) => h("option", { value: key.name })),
                ),
            ],
            { submit },
        );
    };
    return editable(
        "Encryption",
        facts([
            ["New objects", kinds.get(SSEAlgorithm)],
            ["Master key", KMSMasterKeyID && userText(KMSMasterKeyID)],
        ]),
        may.PutEncryptionConfiguration,
        edit,
    );
}

async function loggingCard({ name, may }) {
    const present = (await getSetting(name, "logging"))?.LoggingEnabled;
    const submit = async ({ TargetBucket, TargetPrefix, allows }) => {
        await putSetting(name, "logging", {
            BucketLoggingStatus: TargetBucket ? { LoggingEnabled: { ...present, TargetBucket, TargetPrefix } } : {},
        });
        if (TargetBucket && allows) await allowLogDelivery(name, TargetBucket, TargetPrefix);
    };
    const edit = () =>
        change(
            "Server access logging",
            [
                field("Target bucket", "TargetBucket", {
                    value: present?.TargetBucket,
                    help: "Another bucket of this account. Empty turns logging off.",
                }),
                field("Target prefix", "TargetPrefix", { value: present?.TargetPrefix ?? `${name}/` }),
                check("Allow delivery in the target's policy", "allows", {
                    checked: true,
                    help: "The target receives logs only if it allows the service logging.s3.amazonaws.com to write.",
                }),
            ],
            { submit },
        );
    const text = present
        ? ["Requests are logged to ", userText(`${present.TargetBucket}/${present.TargetPrefix}`)]
        : "No bucket receives a log of the requests.";
    return editable(
        "Server access logging",
        [h("strong", present ? "Enabled. " : "Off. "), text],
        may.PutBucketLogging,
        edit,
    );
}

async function deletionCard({ name, may, keeps }) {
    const rights = await allowed({
        list: ["s3:ListBucketVersions", name],
        remove: ["s3:DeleteObjectVersion", `${name}/*`],
    });
    const mayEmpty = rights.list && rights.remove;
    const confirmEmpty = () =>
        void dialog(
            `Empty ${name}`,
            [
                h("p", "All objects, versions and unfinished uploads are deleted."),
                undoNotice({ bucket: name, keeps }, [{ key: "", isFolder: true }], "the objects and versions"),
                h("p", "Unfinished uploads cannot be restored."),
                typedConfirmation("delete all"),
            ],
            { label: "Empty", danger: true, submit: () => void emptyBucket(name) },
        );
    const confirmDelete = () =>
        void dialog(
            `Delete ${name}`,
            [
                h("p", "Its settings are deleted too, and any account can take its name."),
                h("p", undoText(keeps, "the bucket", mayAdmin(RESTORE_BUCKET) ? "You" : undefined)),
                typedConfirmation(name),
            ],
            { label: "Delete", danger: true, submit: () => s3("DELETE", name).then(() => go(href(["buckets"]))) },
        );
    return (
        (mayEmpty || may.DeleteBucket) &&
        card("Empty or delete", [
            h("p", "Only an empty bucket can be deleted."),
            actions(
                mayEmpty && button("Empty bucket", confirmEmpty, { kind: "warn" }),
                may.DeleteBucket && button("Delete bucket", confirmDelete, { kind: "warn" }),
            ),
        ])
    );
}

async function group(title, ...cards) {
    const shown = (await Promise.all(cards)).filter(Boolean);
    return shown.length > 0 && [h("h2.h5.mt-3", title), columns(shown)];
}

export function settingsPage(bucket) {
    const { may } = bucket;
    return Promise.all([
        group(
            "General",
            usageCard(bucket),
            tierCard(bucket),
            slashesCard(bucket),
            may.GetBucketTagging && tagsCard(bucket.name, undefined, may.PutBucketTagging),
        ),
        group(
            "Protection",
            retentionCard(bucket),
            may.GetBucketVersioning && versioningCard(bucket),
            may.GetBucketObjectLockConfiguration && lockCard(bucket),
            may.GetEncryptionConfiguration && encryptionCard(bucket),
            scanCard(bucket),
            may.GetReplicationConfiguration && replicationCard(bucket),
        ),
        group("Publishing", may.GetBucketWebsite && websiteCard(bucket), cacheCard(bucket)),
        group(
            "Reports",
            may.GetBucketLogging && loggingCard(bucket),
            may.GetInventoryConfiguration && inventoryCard(bucket),
            may.GetBucketNotification && eventsCard(bucket),
        ),
        group("Removal", deletionCard(bucket)),
    ]);
}
