// The dialogs that create users, groups, roles and managed policies.
import { allowed, ApiError, iam, mayMinio, minio, orNull } from "../kit/api.js";
import { check, field } from "../kit/controls.js";
import { dialog } from "../kit/dialogs.js";
import { h } from "../kit/dom.js";
import { go } from "../kit/routes.js";
import { arnOf, nameField, pageOf } from "./iam.js";
import { allOrNothing, chooser } from "./parts.js";
import { passwordField, setPassword } from "./passwords.js";
import { saveMinioPolicy } from "./policy.js";
import { identityEditor, trustEditor } from "./templates.js";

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

/** IAM would accept such a statement, and grant nothing. */
function allowsAdmin(text) {
    try {
        return [JSON.parse(text).Statement]
            .flat()
            .some(({ Effect, Action }) => Effect === "Allow" && [Action].flat().some((one) => /^admin:/i.test(one)));
    } catch {
        return false;
    }
}

/** IAM stores the policy, unless its text, its author's choice or the author's rights need MinIO's rules. */
export function askToCreatePolicy(existing, byIam) {
    const byMinio = mayMinio("CreatePolicy");
    const description = field("Description", "description", { maxlength: 1000, placeholder: "Optional" });
    const choice = check("Its users can create their own keys and change their password", "isSelfServed", {
        checked: !byIam,
        disabled: !byIam,
        help: "Rights on all objects of a bucket then cover the bucket too, and the policy can allow no iam: or ambry: action. A policy with admin: actions is always of this kind.",
        onchange: () => (kindOf(editor.querySelector("textarea").value), editor.checkSoon()),
    });
    const box = choice.querySelector("input");
    let wasChosen = box.checked;
    function kindOf(text) {
        if (!box.disabled) wasChosen = box.checked;
        box.disabled = !byIam || (byMinio && allowsAdmin(text));
        box.checked = box.disabled || wasChosen;
        // MinIO's call stores no description.
        description.hidden = box.checked;
        return box.checked ? "minio" : "identity";
    }
    const editor = identityEditor("", byIam ? kindOf : "minio");
    async function submit({ name, description, policy }) {
        if (kindOf(policy) === "identity") {
            const parameters = { PolicyName: name, Description: description || null, PolicyDocument: policy };
            return (await iam("CreatePolicy", parameters)).Policy.Arn;
        }
        // That call would replace an existing policy, also a built-in one.
        if (existing.some((one) => one.PolicyName === name))
            throw new ApiError(409, `The policy ${name} already exists.`);
        await saveMinioPolicy(name, policy);
        return arnOf("Policy", name);
    }
    dialog("Create a policy", [nameField(), byIam && description, byMinio && choice, editor], {
        label: "Create",
        wide: true,
        submit,
    }).then((arn) => arn && go(pageOf("Policy", arn)));
}

/** Without `byIam`, a user is created by MinIO's call. */
export async function askToCreate(kind, byIam) {
    dialog(`Create a ${kind.toLowerCase()}`, [nameField(), await fieldsOf(kind, byIam)], {
        label: "Create",
        wide: kind === "Role",
        submit: (values) => createIdentity(kind, values, byIam),
    }).then((id) => id && go(pageOf(kind, id)));
}
