// Tells the signed-in person what the policies allow, and why a control is absent.
import { allowed, call, mayMinio, session } from "../kit/api.js";
import { dialog } from "../kit/dialogs.js";
import { h } from "../kit/dom.js";
import { count } from "../kit/format.js";
import { facts } from "../kit/layout.js";
import { accessOf } from "../buckets/list.js";
import { callerAsOwner } from "../keys/sources.js";

function password() {
    if (session.hasPassword) return "You can change it under your name.";
    if (session.login || !callerAsOwner()) return "Your identity provider or directory keeps it.";
    return session.kind === "User" && session.accessKey === session.name
        ? "You cannot change it. An administrator can set a new one."
        : "You have signed in with a key, which has none.";
}

export async function showRights() {
    const [{ buckets }, may] = await Promise.all([
        call("GET", "buckets"),
        allowed({ key: ["iam:CreateAccessKey", session.arn], bucket: ["s3:CreateBucket", "arn:aws:s3:::any-bucket"] }),
    ]);
    const kinds = [...Map.groupBy(buckets, accessOf)].map(([access, some]) =>
        h(
            "div",
            `${access}: ${some.length > 3 ? count(some.length, "bucket") : some.map((one) => one.name).join(", ")}`,
        ),
    );
    const rows = [
        [
            "Buckets",
            [kinds.length > 0 ? kinds : h("div", "None is open to you."), may.bucket && "You can create buckets."],
        ],
        [
            "Keys",
            mayMinio("CreateServiceAccount", true) || (callerAsOwner() && may.key)
                ? "You can create your own under Access keys."
                : "You cannot create any. An administrator can create one for you, or allow it.",
        ],
        ["Password", password()],
    ];
    dialog("What may I do?", facts(rows));
}
