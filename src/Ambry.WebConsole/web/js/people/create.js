// The dialogs that create users, groups, roles and managed policies.
import { allowed, iam } from "../kit/api.js";
import { field } from "../kit/controls.js";
import { dialog } from "../kit/dialogs.js";
import { h } from "../kit/dom.js";
import { go } from "../kit/routes.js";
import { arnOf, nameField, pageOf } from "./iam.js";
import { allOrNothing, chooser } from "./parts.js";
import { identityEditor, trustEditor } from "./templates.js";

async function createPolicy({ name, description, policy }) {
    const parameters = { PolicyName: name, Description: description || null, PolicyDocument: policy };
    return (await iam("CreatePolicy", parameters)).Policy.Arn;
}

async function createIdentity(kind, { name, description, policy, Policy, Group }) {
    const ask = (action, more) => () => iam(action, { [`${kind}Name`]: name, ...more });
    await allOrNothing(`${kind.toLowerCase()} ${name}`, [
        [
            ask(`Create${kind}`, { Description: description || null, AssumeRolePolicyDocument: policy }),
            ask(`Delete${kind}`),
        ],
        Policy && [
            ask(`Attach${kind}Policy`, { PolicyArn: Policy }),
            ask(`Detach${kind}Policy`, { PolicyArn: Policy }),
        ],
        Group && [ask("AddUserToGroup", { GroupName: Group })],
    ]);
    return name;
}

async function fieldsOf(kind) {
    const description = field("Description", "description", { maxlength: 1000, placeholder: "Optional" });
    if (kind === "Policy") return [description, identityEditor()];
    if (kind === "Role") return [description, h("p", "The trust policy names who may assume the role."), trustEditor()];
    const may = await allowed({
        attach: [`iam:Attach${kind}Policy`, arnOf(kind, "new")],
        join: ["iam:AddUserToGroup", arnOf("Group", "any")],
    });
    return Promise.all([
        may.attach && chooser("Policy", { required: false }),
        may.join && kind === "User" && chooser("Group", { required: false }),
    ]);
}

export async function askToCreate(kind) {
    dialog(`Create a ${kind.toLowerCase()}`, [nameField(), await fieldsOf(kind)], {
        label: "Create",
        wide: kind === "Policy" || kind === "Role",
        submit: (values) => (kind === "Policy" ? createPolicy(values) : createIdentity(kind, values)),
    }).then((id) => id && go(pageOf(kind, id)));
}
