// Deletes an entity, after the parts that IAM wants removed first.
import { iam, mayMinio, minio } from "../kit/api.js";
import { dialog, typedConfirmation } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { policyText } from "../kit/policy-editor.js";
import { go } from "../kit/routes.js";
import { listAll, nameOf, pageOf } from "./iam.js";
import { listAttachments } from "./attachments.js";

const CONSEQUENCES = {
    User: "Its access keys, sessions, inline policies and memberships end with it. Its objects stay.",
    Group: "Its members stay, and lose the group's permissions and denials.",
    Role: "Its sessions and inline policies end with it.",
    Policy: "It is detached from every user, group and role, and all its versions are deleted.",
};

/** Keys and members go first, so that they never work with only some of their denials. */
async function identitySteps(kind, target) {
    const each = async (listing, element, action, parameter) =>
        (await listAll(listing, element, target)).map((one) => [action, { [parameter]: one[parameter] ?? one }]);
    const steps = await Promise.all([
        kind === "User" && each("ListAccessKeys", "AccessKeyMetadata", "DeleteAccessKey", "AccessKeyId"),
        kind === "User" && each("ListGroupsForUser", "Groups", "RemoveUserFromGroup", "GroupName"),
        kind === "Group" && each("GetGroup", "Users", "RemoveUserFromGroup", "UserName"),
        each(`ListAttached${kind}Policies`, "AttachedPolicies", `Detach${kind}Policy`, "PolicyArn"),
        each(`List${kind}Policies`, "PolicyNames", `Delete${kind}Policy`, "PolicyName"),
    ]);
    const parts = steps.filter(Boolean).flat();
    // A role's sessions go on meanwhile, so a denial of everything comes first and goes last.
    const guard = { PolicyName: "being-deleted" };
    const denial = { ...guard, PolicyDocument: policyText({ Effect: "Deny", Action: "*", Resource: "*" }) };
    return kind === "Role" && parts.length > 1
        ? [
              ["PutRolePolicy", denial],
              ...parts.filter(([, part]) => part.PolicyName !== guard.PolicyName),
              ["DeleteRolePolicy", guard],
          ]
        : parts;
}

async function policySteps(target, conflict) {
    const attachments = await listAttachments(target.PolicyArn);
    // Removing a boundary would widen the rights of its user or role.
    if (attachments.some((attachment) => attachment.isBoundary)) throw conflict;
    const versions = await listAll("ListPolicyVersions", "Versions", target);
    return [
        ...attachments.map(({ kind, name }) => [`Detach${kind}Policy`, { [`${kind}Name`]: name }]),
        ...versions
            .filter((one) => one.IsDefaultVersion !== "true")
            .map(({ VersionId }) => ["DeletePolicyVersion", { VersionId }]),
    ];
}

/** The first attempt finds other refusals, such as an entity of an access file, before any part is removed. */
async function remove(kind, id) {
    const target = kind === "Policy" ? { PolicyArn: id } : { [`${kind}Name`]: id };
    try {
        await iam(`Delete${kind}`, target);
    } catch (fault) {
        if (fault.code !== "DeleteConflict") throw fault;
        const steps = await (kind === "Policy" ? policySteps(target, fault) : identitySteps(kind, target));
        for (const [action, more] of [...steps, [`Delete${kind}`]]) await iam(action, { ...target, ...more });
    }
}

export const mayDeleteByMinio = (kind) => mayMinio(kind === "Group" ? "RemoveUserFromGroup" : `Delete${kind}`);

async function removeByMinio(kind, name) {
    if (kind === "User") return void (await minio("DELETE remove-user", { accessKey: name }));
    if (kind === "Policy") return void (await minio("DELETE remove-canned-policy", { name }));
    const leave = (members) => minio("PUT update-group-members", {}, { group: name, members, isRemove: true });
    const users = await listAll("GetGroup", "Users", { GroupName: name });
    if (users.length > 0) await leave(users.map((one) => one.UserName));
    await leave([]);
}

export function askToDelete(kind, id, byIam) {
    const text = kind === "Policy" && !byIam ? "It must not be attached to anybody." : CONSEQUENCES[kind];
    dialog([`Delete the ${kind.toLowerCase()} `, userText(nameOf(id))], [h("p", text), typedConfirmation(nameOf(id))], {
        label: "Delete",
        danger: true,
        submit: () => (byIam ? remove(kind, id) : removeByMinio(kind, nameOf(id))),
    }).then((isDone) => isDone && go(pageOf(kind)));
}
