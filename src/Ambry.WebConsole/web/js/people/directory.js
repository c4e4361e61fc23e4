// The policies of the users and groups of an LDAP directory.
import { mayMinio, minio } from "../kit/api.js";
import { button, field, rowButton, select } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { userText } from "../kit/dom.js";
import { card, table } from "../kit/layout.js";
import { nameOf } from "./iam.js";
import { paged } from "./paged.js";
import { chooser, confirmStep, none } from "./parts.js";

const KINDS = { group: "Group", user: "User" };

const apply = (verb, { kind, dn, policy }) =>
    minio(`POST idp/ldap/policy/${verb}`, {}, { [kind]: dn, policies: [policy] });

async function attach(dn) {
    const fields = [
        select("Kind", "kind", Object.entries(KINDS), { value: dn && "user" }),
        field("Distinguished name", "dn", {
            required: true,
            value: dn,
            placeholder: "cn=staff,ou=groups,dc=example,dc=com",
        }),
        await chooser("Policy"),
    ];
    change("Attach a policy", fields, {
        label: "Attach",
        submit: (values) => apply("attach", { ...values, policy: nameOf(values.Policy) }),
    });
}

const detachButton = (row) =>
    rowButton(`Detach ${row.policy} from ${row.dn}`, "xmark", () =>
        confirmStep("Detach", row.policy, "Its permissions and denials end at once, also for sessions and keys.", () =>
            apply("detach", row),
        ),
    );

/** Without a DN the dialog asks for one. False without the right. */
export const attachButton = (dn) =>
    mayMinio("UpdatePolicyAssociation") && button("Attach policy", () => attach(dn), { small: true });

export async function mappingsCard() {
    const { policyMappings } = await minio("GET idp/ldap/policy-entities");
    const rows = (policyMappings ?? []).flatMap(({ policy, ...names }) =>
        Object.keys(KINDS).flatMap((kind) => (names[`${kind}s`] ?? []).map((dn) => ({ kind, dn, policy }))),
    );
    const mayChange = mayMinio("UpdatePolicyAssociation");
    const definitions = [
        ["Distinguished name", (row) => userText(row.dn)],
        ["Kind", (row) => KINDS[row.kind], "wide-only"],
        ["Policy", (row) => userText(row.policy)],
        mayChange && ["", detachButton, "number"],
    ];
    const whenEmpty = none("A person of the directory can sign in once they or one of their groups have a policy.");
    const show = (some) => table("Attached policies", definitions, some, whenEmpty);
    return card(
        "Policies in the directory",
        paged("Find a name or a policy", rows, (row) => `${row.dn} ${row.policy}`, show),
        { flush: true, controls: attachButton() },
    );
}
