import { admin, allowed, mayAdmin, mayMinio, session } from "../kit/api.js";
import { button } from "../kit/controls.js";
import { card, empty, heading } from "../kit/layout.js";
import { paged } from "../people/paged.js";
import { askToCreateKey, fullKey } from "./create.js";
import { mayCreateProgramKey, programKey } from "./program.js";
import { listAllServiceAccounts, listServiceAccounts, serviceKey } from "./services.js";
import { callerAsOwner, keysOf, listOwners, listStoreKeys, withControls } from "./sources.js";
import { keyTable } from "./table.js";

async function rights() {
    const [may, createForProgram] = await Promise.all([
        callerAsOwner() && allowed({ createOwn: ["iam:CreateAccessKey", session.arn] }),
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
    const textOf = (key) => [key.accessKey, key.user ?? session.name, key.iamUser, key.name, key.note].join(" ");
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

const hasIamKeys = () =>
    mayAdmin("GET /credentials") ||
    ["ListAccessKeys", "CreateAccessKey"].some((action) => session.iamActions.includes(action));

/** MinIO's list names a person of the directory by the DN. */
async function withOwners(keys) {
    const { people } = mayAdmin("GET /people") ? await admin("GET /people") : { people: [] };
    const names = new Map(people.filter((one) => one.kind === "ldap").map((one) => [one.subject, one.name]));
    const locals = new Set(people.filter((one) => one.kind === "local").map((one) => one.name));
    return keys.map((key) => ({
        ...key,
        iamUser: names.get(key.iamUser) ?? key.iamUser,
        hasUserPage: locals.has(`root/${key.iamUser}`),
    }));
}

/** For a caller without the store's list of all keys, which includes these. */
async function serviceCards() {
    if (mayAdmin("GET /credentials") || !mayMinio("ListServiceAccounts", true)) return null;
    const [own, all] = await Promise.all([
        listServiceAccounts(),
        mayMinio("ListServiceAccounts") && mayMinio("ListUsers") ? listAllServiceAccounts().then(withOwners) : [],
    ]);
    const others = all.filter((key) => !own.some((one) => one.accessKey === key.accessKey));
    const textOf = (key) => [key.accessKey, key.iamUser, key.name, key.note].join(" ");
    const showOwn = (keys) => keyTable(keys, empty("key", "You have none yet. Create one for each program."));
    return [
        card("Your keys", paged("Find a key", own, textOf, showOwn), { flush: true }),
        others.length > 0 &&
            card(
                "Keys of others",
                paged(
                    "Find a key or an owner",
                    others,
                    textOf,
                    tableOf((key) => key),
                ),
                { flush: true },
            ),
    ];
}

async function page({ path }) {
    if (path.length > 0) return null;
    const [may, content, services] = await Promise.all([rights(), hasIamKeys() && keyList(), serviceCards()]);
    const kinds = [
        may.createForProgram && programKey,
        mayMinio("CreateServiceAccount", true) && serviceKey("Me"),
        may.createOwn && fullKey("Me", callerAsOwner()),
    ];
    return [
        heading("Access keys", {
            about: "A key lets a program call S3, and a person sign in here.",
            controls:
                kinds.some(Boolean) &&
                button("Create key", () => askToCreateKey(kinds), { kind: "primary", icon: "plus" }),
        }),
        content && card(null, content, { flush: true }),
        services,
    ];
}

const isOffered = () => hasIamKeys() || session.ownActions.length > 0;

export default { name: "keys", label: "Access keys", icon: "key", isOffered, page };
