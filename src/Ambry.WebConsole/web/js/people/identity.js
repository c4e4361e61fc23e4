// The page of a user, group or role.
import { keysCard } from "../keys/table.js";
import { iam, mayAdmin, mayMinio, session } from "../kit/api.js";
import { button, field, menu } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { count, time } from "../kit/format.js";
import { card, columns, facts, heading } from "../kit/layout.js";
import { list } from "../kit/xml.js";
import { askToDelete, mayDeleteByMinio } from "./delete.js";
import { EXPLAIN, explainHref } from "./explain.js";
import { linkTo, mayIam, nameOf, pageOf, pluralOf } from "./iam.js";
import { disabledBadge, minioSwitch, switchButton } from "./lockouts.js";
import { membershipCard } from "./membership.js";
import { arnView, chooser, endSessionsItem, policyView } from "./parts.js";
import { askToSetPassword } from "./passwords.js";
import { permissionsCard } from "./permissions.js";
import { trustEditor } from "./templates.js";

function editRole({ target, entity }) {
    const minutes = {
        type: "number",
        min: 60,
        max: 720,
        step: "any",
        required: true,
        value: entity.MaxSessionDuration / 60,
    };
    change(
        "Edit the role",
        [
            field("Description", "Description", { value: entity.Description }),
            field("Longest session in minutes", "length", minutes),
        ],
        {
            submit: ({ Description, length }) =>
                iam("UpdateRole", { ...target, Description, MaxSessionDuration: Math.round(60 * length) }),
        },
    );
}

async function editBoundary({ kind, target, boundary, may }) {
    const removal = `Delete${kind}PermissionsBoundary`;
    const submit = ({ Policy }) =>
        Policy
            ? iam(`Put${kind}PermissionsBoundary`, { ...target, PermissionsBoundary: Policy })
            : boundary && iam(removal, target);
    const about = h("p", "A boundary grants nothing. It limits what the other policies can allow.");
    change("Permissions boundary", [about, await chooser("Policy", { value: boundary, required: !may[removal] })], {
        submit,
    });
}

function detailsCard(identity) {
    const { kind, arn, entity, boundary, may } = identity;
    const tags = list(entity.Tags?.member).map(({ Key, Value }) => h("div", userText(Key), " = ", userText(Value)));
    const rows = [
        ["ARN", arnView(arn)],
        entity.Description && ["Description", userText(entity.Description)],
        ["Created", time(entity.CreateDate)],
        kind === "Role" && ["Longest session", count(entity.MaxSessionDuration / 60, "minute")],
        boundary && ["Boundary", linkTo("Policy", boundary)],
        tags.length > 0 && ["Tags", tags],
    ];
    return card("Details", facts(rows), {
        controls: kind === "Role" && may.UpdateRole && button("Edit", () => editRole(identity), { small: true }),
    });
}

function trustCard({ target, entity, may }) {
    const text = decodeURIComponent(entity.AssumeRolePolicyDocument);
    const submit = ({ policy }) => iam("UpdateAssumeRolePolicy", { ...target, PolicyDocument: policy });
    const edit = () => change("Trust policy", trustEditor(text), { wide: true, submit });
    return card("Trust policy", policyView(text), {
        controls: may.UpdateAssumeRolePolicy && button("Edit trust policy", edit, { small: true }),
    });
}

function controls(identity) {
    const { kind, name, arn, may } = identity;
    const isDisabled = async () => (await iam("GetUser", identity.target)).User.IsDisabled;
    const isCaller = kind !== "Group";
    // Deleting oneself would stop half-way, with the session's key or rights.
    const isSelf = arn === session.arn || (kind === "Role" && session.arn.includes(`:assumed-role/${name}/`));
    return [
        isCaller &&
            (mayAdmin(EXPLAIN) || may.SimulatePrincipalPolicy) &&
            button("Check access", explainHref({ user: arn })),
        !isSelf &&
            ((kind === "User" && switchButton("user", name, arn, identity.entity.IsDisabled)) ||
                minioSwitch(kind, name, identity.entity.IsDisabled)),
        menu("More", [
            kind === "User" &&
                !isSelf &&
                mayMinio("CreateUser") && ["Set password", () => askToSetPassword(name, isDisabled), "lock"],
            isCaller &&
                may[`Put${kind}PermissionsBoundary`] && ["Set boundary", () => editBoundary(identity), "shield-halved"],
            isCaller && endSessionsItem(name, arn),
            (may[`Delete${kind}`] || mayDeleteByMinio(kind)) &&
                !isSelf && [
                    `Delete ${kind.toLowerCase()}`,
                    () => askToDelete(kind, name, may[`Delete${kind}`]),
                    "trash",
                ],
        ]),
    ];
}

export async function identityPage(kind, id) {
    const target = { [`${kind}Name`]: id };
    const entity = (await iam(`Get${kind}`, target))[kind];
    const arn = entity.Arn;
    const may = await mayIam(
        arn,
        `Delete${kind}`,
        `Put${kind}PermissionsBoundary`,
        `Delete${kind}PermissionsBoundary`,
        "SimulatePrincipalPolicy",
        "UpdateRole",
        "UpdateAssumeRolePolicy",
    );
    const identity = {
        kind,
        name: nameOf(arn),
        arn,
        target,
        entity,
        may,
        boundary: entity.PermissionsBoundary?.PermissionsBoundaryArn,
    };
    const [keys, ...cards] = await Promise.all([
        kind === "User" && keysCard({ user: identity.name, arn, refusal: entity.IsDisabled && "user-disabled" }),
        permissionsCard(identity),
        kind === "Role" ? trustCard(identity) : membershipCard(identity),
    ]);
    return [
        heading(userText(identity.name), {
            above: [[pluralOf(kind), pageOf(kind)]],
            badges: disabledBadge(entity.IsDisabled),
            controls: controls(identity),
        }),
        columns(cards),
        keys,
        detailsCard(identity),
    ];
}
