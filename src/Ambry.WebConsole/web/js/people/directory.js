// The policies of the users and groups of an LDAP directory.
import { mayMinio, minio } from "../kit/api.js";
import { button, field, rowButton, select } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { userText } from "../kit/dom.js";
import { card, empty, table } from "../kit/layout.js";
import { nameOf } from "./iam.js";
import { directoryPeople } from "./ldap.js";
import { paged } from "./paged.js";
import { chooser, confirmStep } from "./parts.js";

const KINDS = { group: "Group", user: "User" };

const apply = (verb, { kind, dn, policy }) =>
    minio(`POST idp/ldap/policy/${verb}`, {}, { [kind]: dn, policies: [policy] });

async function attach() {
    const fields = [
        select("Kind", "kind", Object.entries(KINDS)),
        field("Distinguished name", "dn", { required: true, placeholder: "cn=staff,ou=groups,dc=example,dc=com" }),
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

export async function directoryTab() {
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
    const show = (some) =>
        table("Policies in the directory", definitions, some, empty("address-book", "Nobody has a policy yet."));
    return {
        about: "A person of the directory can sign in once they or one of their groups have a policy.",
        controls: mayChange && button("Attach policy", attach, { kind: "primary", icon: "plus" }),
        content: [
            card(
                null,
                paged("Find a name or a policy", rows, (row) => `${row.dn} ${row.policy}`, show),
                { flush: true },
            ),
            directoryPeople(),
        ],
    };
}
