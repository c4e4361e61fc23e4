// The attached and the inline policies of a user, group or role.
import { ApiError, iam, orNull } from "../kit/api.js";
import { button, rowButton } from "../kit/controls.js";
import { change, dialog } from "../kit/dialogs.js";
import { userText } from "../kit/dom.js";
import { actions, card, muted, table } from "../kit/layout.js";
import { isBuiltIn, linkTo, listAll, mayIam, nameField } from "./iam.js";
import { chooser, confirmStep, none, policyView } from "./parts.js";
import { identityEditor } from "./templates.js";

const ENDS = "Its permissions and its denials both end here.";

function attachedRow({ may, ask }, { PolicyName, PolicyArn }) {
    const detach = () => confirmStep("Detach", PolicyName, ENDS, () => ask("Detach", { PolicyArn }));
    return {
        name: linkTo("Policy", PolicyArn),
        type: isBuiltIn(PolicyArn) ? "Built in" : "Managed",
        controls: may("Detach") && rowButton(`Detach ${PolicyName}`, "xmark", detach),
    };
}

function inlineRow({ may, ask }, PolicyName) {
    const read = async () => decodeURIComponent((await ask("Get", { PolicyName })).PolicyDocument);
    const submit = ({ policy }) => ask("Put", { PolicyName, PolicyDocument: policy });
    const edit = async () => change(userText(PolicyName), identityEditor(await read()), { wide: true, submit });
    const view = async () => void dialog(userText(PolicyName), policyView(await read()), { wide: true });
    const remove = () => confirmStep("Delete", PolicyName, ENDS, () => ask("Delete", { PolicyName }));
    return {
        name: userText(PolicyName),
        type: "Inline",
        controls: [
            may("Get") &&
                (may("Put")
                    ? rowButton(`Edit ${PolicyName}`, "pen", edit)
                    : rowButton(`View ${PolicyName}`, "eye", view)),
            may("Delete") && rowButton(`Delete ${PolicyName}`, "trash", remove),
        ],
    };
}

function controls({ may, ask }, attached, inline) {
    const attach = async () =>
        change("Attach a policy", await chooser("Policy", { except: attached?.map((one) => one.PolicyArn) }), {
            label: "Attach",
            submit: ({ Policy }) => ask("Attach", { PolicyArn: Policy }),
        });
    const submit = ({ name, policy }) => {
        // IAM would replace the other policy without a word.
        if (inline?.some((other) => other.toLowerCase() === name.toLowerCase()))
            throw new ApiError(409, "An inline policy has this name already.");
        return ask("Put", { PolicyName: name, PolicyDocument: policy });
    };
    const add = () => change("Add an inline policy", [nameField(), identityEditor()], { wide: true, submit });
    return [
        may("Put") && button("Add inline policy", add, { small: true }),
        may("Attach") && button("Attach policy", attach, { small: true }),
    ];
}

export async function permissionsCard({ kind, arn, target }) {
    const actionOf = (verb) => `${verb}${kind}Policy`;
    const [attached, inline, rights] = await Promise.all([
        listAll(`ListAttached${kind}Policies`, "AttachedPolicies", target).catch(orNull(403)),
        listAll(`List${kind}Policies`, "PolicyNames", target).catch(orNull(403)),
        mayIam(arn, ...["Attach", "Detach", "Get", "Put", "Delete"].map(actionOf)),
    ]);
    if (!attached && !inline) return null;
    const verbs = {
        may: (verb) => rights[actionOf(verb)],
        ask: (verb, more) => iam(actionOf(verb), { ...target, ...more }),
    };
    const rows = [
        ...(attached ?? []).map((one) => attachedRow(verbs, one)),
        ...(inline ?? []).map((name) => inlineRow(verbs, name)),
    ];
    const definitions = [
        ["Name", (row) => row.name],
        ["Type", (row) => muted(row.type), "text-nowrap wide-only"],
        ["", (row) => actions(row.controls)],
    ];
    const whenEmpty = none(
        attached && inline ? `This ${kind.toLowerCase()} has no policy of its own.` : "No policy is visible to you.",
    );
    return card("Policies", table("Own policies", definitions, rows, whenEmpty), {
        flush: true,
        controls: controls(verbs, attached, inline),
    });
}
