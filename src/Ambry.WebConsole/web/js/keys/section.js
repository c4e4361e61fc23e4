import { allowed, mayAdmin, session } from "../kit/api.js";
import { button } from "../kit/controls.js";
import { card, empty, heading } from "../kit/layout.js";
import { arnOf } from "../people/iam.js";
import { paged } from "../people/paged.js";
import { askForProgramKey, mayCreateProgramKey } from "./program.js";
import { callerAsOwner, keysOf, listOwners, listStoreKeys, withControls } from "./sources.js";
import { askToAddKey, keyTable } from "./table.js";

async function rights() {
    const [may, createForProgram] = await Promise.all([
        allowed({
            list: ["iam:ListAccessKeys", arnOf("User", "any")],
            ...(callerAsOwner() && {
                listOwn: ["iam:ListAccessKeys", session.arn],
                createOwn: ["iam:CreateAccessKey", session.arn],
            }),
        }),
        mayCreateProgramKey(),
    ]);
    return { ...may, createForProgram };
}

const tableOf = (load) => async (items) =>
    keyTable((await Promise.all(items.map(load))).flat().filter(Boolean), empty("key", "There are no keys to show."), {
        hasOwners: true,
    });

/** IAM lists keys only by owner, so without the admin operation a page is one of owners. */
async function keyList() {
    const [owners, keys] = await Promise.all([listOwners(), mayAdmin("GET /credentials") && listStoreKeys()]);
    const textOf = (key) => [key.accessKey, key.user ?? session.name, key.iamUser, key.note].join(" ");
    return keys
        ? paged(
              "Find a key or an owner",
              keys,
              textOf,
              tableOf((key) => withControls(key, owners)),
          )
        : paged("Find an owner", owners, (one) => one.user ?? session.name, tableOf(keysOf), {
              size: 20,
              unit: "owners",
          });
}

async function page({ path }) {
    if (path.length > 0) return null;
    const [may, content] = await Promise.all([rights(), keyList()]);
    const addOwn = may.createOwn && (() => askToAddKey(callerAsOwner()));
    const create = may.createForProgram ? askForProgramKey : addOwn;
    return [
        heading("Access keys", {
            about: "A key lets a program call S3, and a person sign in here.",
            controls: [
                may.createForProgram && addOwn && button("Add own key", addOwn),
                create && button("Create key", create, { kind: "primary", icon: "plus" }),
            ],
        }),
        card(null, content, { flush: true }),
    ];
}

const isOffered = async () => mayAdmin("GET /credentials") || Object.values(await rights()).some(Boolean);

export default { name: "keys", label: "Access keys", icon: "key", isOffered, page };
