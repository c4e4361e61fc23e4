// The dialogs that create users, groups, roles and managed policies.
import { allowed, ApiError, iam, mayMinio, minio, orNull } from "../kit/api.js";
import { field } from "../kit/controls.js";
import { dialog } from "../kit/dialogs.js";
import { h } from "../kit/dom.js";
import { go } from "../kit/routes.js";
import { arnOf, nameField, pageOf } from "./iam.js";
import { allOrNothing, chooser } from "./parts.js";
import { passwordField, setPassword } from "./passwords.js";
import { saveMinioPolicy } from "./policy.js";
import { identityEditor, trustEditor } from "./templates.js";

async function createPolicy({ name, description, policy }) {
    const parameters = { PolicyName: name, Description: description || null, PolicyDocument: policy };
    return (await iam("CreatePolicy", parameters)).Policy.Arn;
}

/** MinIO's call would give an existing user the new password, so the name must be known to be free. */
async function minioUserStep(name, password) {
    const isNew = await minio("GET user-info", { accessKey: name }).then(
        () => false,
        (fault) => fault.status === 404 || orNull(403)(fault),
    );
    if (isNew === false) throw new ApiError(409, `The user ${name} already exists.`);
    if (!isNew) throw new ApiError(403, "You also need admin:GetUser, which shows whether this name is taken.");
    return [() => setPassword(name, password), () => minio("DELETE remove-user", { accessKey: name })];
}

async function createIdentity(kind, { name, description, password, policy, Policy, Group }, byIam) {
    const ask = (action, more) => () => iam(action, { [`${kind}Name`]: name, ...more });
    await allOrNothing(`${kind.toLowerCase()} ${name}`, [
        !byIam
            ? await minioUserStep(name, password)
            : [
                  ask(`Create${kind}`, { Description: description || null, AssumeRolePolicyDocument: policy }),
                  ask(`Delete${kind}`),
              ],
        Policy && [
            ask(`Attach${kind}Policy`, { PolicyArn: Policy }),
            ask(`Detach${kind}Policy`, { PolicyArn: Policy }),
        ],
        Group && [ask("AddUserToGroup", { GroupName: Group }), ask("RemoveUserFromGroup", { GroupName: Group })],
        byIam && password && [() => setPassword(name, password)],
    ]);
    return name;
}

async function fieldsOf(kind, byIam) {
    const description = field("Description", "description", { maxlength: 1000, placeholder: "Optional" });
    if (kind === "Policy") return [description, identityEditor()];
    if (kind === "Role") return [description, h("p", "The trust policy names who may assume the role."), trustEditor()];
    const may = await allowed({
        attach: [`iam:Attach${kind}Policy`, arnOf(kind, "new")],
        join: ["iam:AddUserToGroup", arnOf("Group", "any")],
    });
    return Promise.all([
        kind === "User" &&
            mayMinio("CreateUser") &&
            passwordField("Password", "password", {
                required: !byIam,
                placeholder: byIam && "Optional",
                help: "With it, the name is also an access key, for the console and for S3.",
            }),
        may.attach && chooser("Policy", { required: false }),
        may.join && kind === "User" && chooser("Group", { required: false }),
    ]);
}

/** MinIO's call would replace an existing policy, also a built-in one. */
export function askToCreateMinioPolicy(existing) {
    async function submit({ name, policy }) {
        if (existing.some((one) => one.PolicyName === name))
            throw new ApiError(409, `The policy ${name} already exists.`);
        await saveMinioPolicy(name, policy);
        return arnOf("Policy", name);
    }
    const about = h(
        "p",
        "It is read by MinIO's rules: it can allow admin: actions, and its users manage their own service accounts and passwords.",
    );
    dialog("Create a MinIO policy", [about, nameField(), identityEditor("", "minio")], {
        label: "Create",
        wide: true,
        submit,
    }).then((arn) => arn && go(pageOf("Policy", arn)));
}

/** Without `byIam`, a user is created by MinIO's call. */
export async function askToCreate(kind, byIam) {
    dialog(`Create a ${kind.toLowerCase()}`, [nameField(), await fieldsOf(kind, byIam)], {
        label: "Create",
        wide: kind === "Policy" || kind === "Role",
        submit: (values) => (kind === "Policy" ? createPolicy(values) : createIdentity(kind, values, byIam)),
    }).then((id) => id && go(pageOf(kind, id)));
}
