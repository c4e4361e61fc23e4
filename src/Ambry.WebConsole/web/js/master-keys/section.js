// The master keys of SSE-KMS.
import { admin, ApiError, mayAdmin } from "../kit/api.js";
import { button, field, rowButton } from "../kit/controls.js";
import { change, typedConfirmation } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { time } from "../kit/format.js";
import { actions, badge, card, empty, heading, muted, table } from "../kit/layout.js";
import { paged } from "../people/paged.js";

const LIST = "GET /kms/keys";
const JOB = "GET /jobs";
const routeOf = (verb) => `POST /kms/keys/{name}/${verb}`;

/** The verb, its label and icon, the state that offers it, and its effect. */
const STEPS = [
    ["rotate", "Rotate", "rotate", "enabled", "New objects get a new version of the key. Old ones stay readable."],
    ["disable", "Disable", "ban", "enabled", "Nobody can read or write its objects until it is enabled again."],
    ["enable", "Enable", "circle-check", "disabled", "Its objects can be read and written again."],
    ["cancel-deletion", "Keep", "rotate-left", "pendingDeletion", "The key is not deleted. It stays disabled."],
];

const create = () =>
    change(
        "Create a master key",
        [
            field("Name", "name", { required: true, pattern: "[\\w\\-]{1,64}", help: "Letters, digits, - and _." }),
            field("Key in Vault", "vaultKey", { help: "Empty means a local key, which the key ring protects." }),
        ],
        {
            label: "Create",
            submit: ({ name, vaultKey }) => admin(routeOf("create"), { name, vaultKey: vaultKey || null }),
        },
    );

/** A job looks for objects that use the key, so only its end tells whether the deletion is scheduled. */
async function scheduleDeletion(name, days) {
    let job = await admin(routeOf("schedule-deletion"), { name, days });
    while (job.state === "running") {
        await new Promise((resolve) => setTimeout(resolve, 500));
        job = await admin(JOB, { id: job.id });
    }
    if (job.state !== "done") throw new ApiError(409, job.line ?? `The check is ${job.state}.`);
}

const remove = ({ name }) =>
    change(
        `Delete ${name}`,
        [
            h("p", "The server first reads all metadata, and refuses a key that is in use. It then disables the key."),
            field("Days until the deletion", "days", { type: "number", min: 7, max: 30, value: 30, required: true }),
            typedConfirmation(name),
        ],
        { label: "Schedule deletion", danger: true, submit: ({ days }) => scheduleDeletion(name, days) },
    );

const buttonsOf = (key) =>
    actions(
        STEPS.filter(([verb, , , state]) => state === key.state && mayAdmin(routeOf(verb))).map(
            ([verb, label, symbol, , effect]) =>
                rowButton(`${label} ${key.name}`, symbol, () =>
                    change(`${label} ${key.name}`, h("p", effect), {
                        label,
                        danger: verb === "disable",
                        submit: () => admin(routeOf(verb), { name: key.name }),
                    }),
                ),
        ),
        !key.deleteAt &&
            [routeOf("schedule-deletion"), JOB].every(mayAdmin) &&
            rowButton(`Delete ${key.name}`, "trash", () => remove(key)),
    );

const stateOf = ({ state, deleteAt, missingRingKeys }) =>
    actions(
        deleteAt
            ? badge(`deleted on ${time(deleteAt).slice(0, 10)}`, "danger")
            : badge(state, state === "enabled" ? "success" : "warning"),
        missingRingKeys?.length > 0 && badge(`the ring lacks ${missingRingKeys.join(", ")}`, "danger"),
    );

const COLUMNS = [
    ["Name", (key) => userText(key.name), "text-break"],
    ["State", stateOf],
    ["Kept in", (key) => (key.vaultKey ? ["Vault: ", userText(key.vaultKey)] : "this store"), "wide-only"],
    ["Versions", (key) => (key.vaultKey ? "–" : key.versions), "number wide-only"],
    ["Created", (key) => muted(time(key.createdAt)), "number wide-only"],
    ["", buttonsOf, "number"],
];

async function page({ path, signal }) {
    if (path.length > 0) return null;
    const { keys } = await admin(LIST, {}, { signal });
    const none = empty("lock", "There is no named key. SSE-S3 needs none.");
    return [
        heading("Master keys", {
            about: "Buckets and clients name them for SSE-KMS. Back up the key ring: nothing opens without it.",
            controls: mayAdmin(routeOf("create")) && button("Create key", create, { kind: "primary", icon: "plus" }),
        }),
        card(
            null,
            paged(
                "Find a key",
                keys,
                (key) => key.name,
                (rows) => table("Master keys", COLUMNS, rows, none),
            ),
            { flush: true },
        ),
    ];
}

export default { name: "master-keys", label: "Master keys", icon: "lock", isOffered: () => mayAdmin(LIST), page };
