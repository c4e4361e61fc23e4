// The users, groups and roles that use a managed policy.
import { allowed, iam } from "../kit/api.js";
import { menu } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { badge, card, table } from "../kit/layout.js";
import { arnOf, linkTo, listAll } from "./iam.js";
import { paged } from "./paged.js";
import { chooser, none } from "./parts.js";

const KINDS = ["User", "Group", "Role"];

export async function listAttachments(PolicyArn) {
    const ofUse = async (PolicyUsageFilter, isBoundary) => {
        const elements = KINDS.map((kind) => `Policy${kind}s`);
        return (await listAll("ListEntitiesForPolicy", elements, { PolicyArn, PolicyUsageFilter })).map((one) => {
            const kind = KINDS.find((candidate) => `${candidate}Name` in one);
            return { kind, name: one[`${kind}Name`], isBoundary };
        });
    };
    return (await Promise.all([ofUse("PermissionsPolicy", false), ofUse("PermissionsBoundary", true)])).flat();
}

export async function attachmentsCard(PolicyArn) {
    const [attachments, may] = await Promise.all([
        listAttachments(PolicyArn),
        allowed(Object.fromEntries(KINDS.map((kind) => [kind, [`iam:Attach${kind}Policy`, arnOf(kind, "any")]]))),
    ]);
    const attach = (kind) => async () =>
        change(`Attach to a ${kind.toLowerCase()}`, await chooser(kind), {
            label: "Attach",
            submit: (values) => iam(`Attach${kind}Policy`, { PolicyArn, [`${kind}Name`]: values[kind] }),
        });
    const definitions = [
        ["Name", (one) => [linkTo(one.kind, one.name), " ", one.isBoundary && badge("As boundary", "info")]],
        ["Kind", (one) => one.kind, "number"],
    ];
    const show = (rows) => table("Identities", definitions, rows, none("No user, group or role has this policy."));
    return card(
        "Attached to",
        paged("Find a name", attachments, (one) => one.name, show, { size: 10 }),
        {
            flush: true,
            controls: menu(
                "Attach to",
                KINDS.map((kind) => may[kind] && [kind, attach(kind)]),
                { small: true },
            ),
        },
    );
}
