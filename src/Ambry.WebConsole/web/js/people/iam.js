// IAM's lists, names and rights. A kind is "User", "Group", "Role" or "Policy", as in the names of IAM's actions.
import { allowed, iam, session } from "../kit/api.js";
import { field } from "../kit/controls.js";
import { h, userText } from "../kit/dom.js";
import { href } from "../kit/routes.js";
import { list } from "../kit/xml.js";

export const pluralOf = (kind) => (kind === "Policy" ? "Policies" : `${kind}s`);

export const arnOf = (kind, name = "") => `arn:aws:iam::${session.accountNumber}:${kind.toLowerCase()}/${name}`;

export const nameOf = (arn) => arn.split("/").at(-1);

export const isBuiltIn = (arn) => arn.startsWith("arn:aws:iam::aws:");

/** The id is a name, or a policy's ARN. Without one the address is that of the list. */
export const pageOf = (kind, id) => href(["people", pluralOf(kind).toLowerCase(), id].filter(Boolean));

export const linkTo = (kind, id) => h("a.fw-semibold", { href: pageOf(kind, id) }, userText(nameOf(id)));

/** Returns the members of the named elements from all pages. An account has at most 5,000 entities of a kind. */
export async function listAll(action, elements, parameters) {
    const members = [];
    let page;
    do {
        page = await iam(action, { ...parameters, MaxItems: 1000, Marker: page?.Marker });
        members.push(...list(elements).flatMap((element) => list(page[element]?.member)));
    } while (page.IsTruncated === "true");
    return members;
}

export const listEntities = (kind) => listAll(`List${pluralOf(kind)}`, pluralOf(kind));

/** mayIam(arn, "GetUser") returns { GetUser: true }. */
export const mayIam = (arn, ...actions) =>
    allowed(Object.fromEntries(actions.map((action) => [action, [`iam:${action}`, arn]])));

export const nameField = (help = "") =>
    field("Name", "name", {
        required: true,
        pattern: "[\\w+=,.@\\-]+",
        help: `${help} Letters, digits and + = , . @ _ -`,
    });
