// The groups of a user, and the members of a group. IAM checks both changes on the group.
import { allowed, iam, orNull } from "../kit/api.js";
import { button, rowButton } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { actions, card, table } from "../kit/layout.js";
import { arnOf, linkTo, listAll, mayIam, nameOf } from "./iam.js";
import { paged } from "./paged.js";
import { chooser, confirmStep, none } from "./parts.js";

const SIDES = {
    User: {
        other: "Group",
        listing: "ListGroupsForUser",
        title: "Groups",
        add: "Add to group",
        remove: "Leave",
        nothing: "This user is in no group.",
    },
    Group: {
        other: "User",
        listing: "GetGroup",
        title: "Members",
        add: "Add member",
        remove: "Remove",
        nothing: "This group has no members.",
    },
};

export async function membershipCard({ kind, arn, target }) {
    const { other, listing, title, add, remove, nothing } = SIDES[kind];
    const groupOf = (otherArn) => (kind === "Group" ? arn : otherArn);
    const [found, may] = await Promise.all([
        listAll(listing, `${other}s`, target).catch(orNull(403)),
        mayIam(groupOf(arnOf("Group", "any")), "AddUserToGroup"),
    ]);
    if (!found) return null;
    const arns = found.map((one) => one.Arn);
    const ask = (action, name) => iam(action, { ...target, [`${other}Name`]: name });
    const join = async () =>
        change(add, await chooser(other, { except: arns.map(nameOf) }), {
            label: "Add",
            submit: (values) => ask("AddUserToGroup", values[other]),
        });
    const removeButton = (name) =>
        rowButton(`${remove} ${name}`, "xmark", () =>
            confirmStep(remove, name, "The group's policies will no longer apply to the user.", () =>
                ask("RemoveUserFromGroup", name),
            ),
        );
    const show = async (rows) => {
        const mayRemove = await allowed(
            Object.fromEntries(rows.map((one) => [groupOf(one), ["iam:RemoveUserFromGroup", groupOf(one)]])),
        );
        const definitions = [
            ["Name", (one) => linkTo(other, nameOf(one))],
            ["", (one) => actions(mayRemove[groupOf(one)] && removeButton(nameOf(one)))],
        ];
        return table(title, definitions, rows, none(nothing));
    };
    return card(title, paged("Find a name", arns, nameOf, show, { size: 20 }), {
        flush: true,
        controls: may.AddUserToGroup && button(add, join, { small: true }),
    });
}
