// The lists of users, groups, roles and managed policies.
import { mayMinio, minio } from "../kit/api.js";
import { button } from "../kit/controls.js";
import { h, userText } from "../kit/dom.js";
import { number, time } from "../kit/format.js";
import { badge, card, empty, muted, table } from "../kit/layout.js";
import { askToCreate, askToCreatePolicy } from "./create.js";
import { arnOf, isBuiltIn, linkTo, listEntities, mayIam, nameOf, pluralOf } from "./iam.js";
import { disabledBadge } from "./lockouts.js";
import { paged } from "./paged.js";

const ABOUT = {
    User: ["user", "A user is a person or a program with access keys of its own."],
    Group: ["users", "A group gives its policies to all its members."],
    Role: ["id-badge", "A role lends its rights for a limited time, such as after an OIDC sign-in."],
    Policy: ["file-shield", "A policy allows or denies actions to those who have it attached."],
};

/** False without the right. */
export async function createButton(kind, entities) {
    const byIam = (await mayIam(arnOf(kind, "new"), `Create${kind}`))[`Create${kind}`];
    const ask = () => (kind === "Policy" ? askToCreatePolicy(entities, byIam) : askToCreate(kind, byIam));
    return (
        (byIam || mayMinio(`Create${kind}`)) &&
        button(`Create ${kind.toLowerCase()}`, ask, { kind: "primary", icon: "plus" })
    );
}

export async function entitiesTab(kind) {
    const [entities, users] = await Promise.all([
        listEntities(kind),
        kind === "User" && mayMinio("ListUsers") && minio("GET list-users"),
    ]);
    const [[symbol, about], word] = [ABOUT[kind], kind.toLowerCase()];
    const nameCell = ({ Arn, Description, IsDisabled }) => [
        linkTo(kind, kind === "Policy" ? Arn : nameOf(Arn)),
        isBuiltIn(Arn) && [" ", badge("Built in")],
        disabledBadge(IsDisabled),
        Description && h(".small", muted(userText(Description))),
    ];
    const definitions = [
        ["Name", nameCell],
        users && ["Attached policies", (one) => userText(users[one.UserName]?.policyName?.replaceAll(",", ", ") ?? "")],
        users && ["Groups", (one) => userText(users[one.UserName]?.memberOf?.join(", ") ?? ""), "wide-only"],
        entities.some((one) => one.Path !== "/") && ["Path", (one) => userText(one.Path), "wide-only"],
        kind === "Policy" && ["Attached", (one) => number(one.AttachmentCount), "number pe-3"],
        ["Created", (one) => !isBuiltIn(one.Arn) && muted(time(one.CreateDate)), "number wide-only"],
    ];
    const show = (rows) => table(pluralOf(kind), definitions, rows, empty(symbol, `There are no ${word}s yet.`));
    entities.sort((a, b) => isBuiltIn(a.Arn) - isBuiltIn(b.Arn));
    return {
        about,
        controls: await createButton(kind, entities),
        content: card(
            null,
            paged(`Find a ${word}`, entities, (one) => one.Path + nameOf(one.Arn), show),
            { flush: true },
        ),
    };
}
