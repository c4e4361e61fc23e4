// The OIDC providers that the roles of an account can trust.
import { iam, orNull } from "../kit/api.js";
import { button, field, rowButton } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { userText } from "../kit/dom.js";
import { actions, card, table } from "../kit/layout.js";
import { list } from "../kit/xml.js";
import { arnOf, mayIam } from "./iam.js";
import { paged } from "./paged.js";
import { confirmStep, none } from "./parts.js";

const actionOf = (verb) => `${verb}OpenIDConnectProvider`;
const linesOf = (text) =>
    text
        .split("\n")
        .map((line) => line.trim())
        .filter(Boolean);
const clientsField = (ids = []) =>
    field("Client ids", "clients", {
        rows: 3,
        required: true,
        value: ids.join("\n"),
        help: "The audiences of the tokens, one a line.",
    });

function add() {
    const submit = ({ Url, clients }) =>
        iam(actionOf("Create"), {
            Url,
            ...Object.fromEntries(linesOf(clients).map((id, i) => [`ClientIDList.member.${i + 1}`, id])),
        });
    const url = field("Issuer", "Url", {
        type: "url",
        required: true,
        help: "The claim iss of its tokens, in every character.",
    });
    change("Add a provider", [url, clientsField()], { label: "Add", submit });
}

async function describe(arn) {
    const ask = (verb, more) => iam(actionOf(verb), { OpenIDConnectProviderArn: arn, ...more });
    const [provider, may] = await Promise.all([
        ask("Get").catch(orNull(403, 404)),
        mayIam(arn, ...["AddClientIDTo", "Delete"].map(actionOf)),
    ]);
    const [name, ids] = [arn.slice(arn.indexOf("/") + 1), list(provider?.ClientIDList?.member)];
    async function submit({ clients }) {
        const wanted = linesOf(clients);
        for (const ClientID of wanted.filter((id) => !ids.includes(id))) await ask("AddClientIDTo", { ClientID });
        for (const ClientID of ids.filter((id) => !wanted.includes(id))) await ask("RemoveClientIDFrom", { ClientID });
    }
    const edit = () => change(userText(name), clientsField(ids), { submit });
    const remove = () =>
        confirmStep("Delete", name, "Every session that its tokens have started ends.", () => ask("Delete"));
    return {
        name,
        ids,
        controls: [
            provider && may[actionOf("AddClientIDTo")] && rowButton(`Edit ${name}`, "pen", edit),
            may[actionOf("Delete")] && rowButton(`Delete ${name}`, "trash", remove),
        ],
    };
}

export async function providersCard() {
    const [answer, may] = await Promise.all([
        iam("ListOpenIDConnectProviders"),
        mayIam(arnOf("oidc-provider", "new"), actionOf("Create")),
    ]);
    const arns = list(answer.OpenIDConnectProviderList?.member).map((one) => one.Arn);
    const definitions = [
        ["Provider", (row) => userText(row.name)],
        ["Client ids", (row) => userText(row.ids.join(", "))],
        ["", (row) => actions(row.controls)],
    ];
    const show = async (some) =>
        table(
            "Providers",
            definitions,
            await Promise.all(some.map(describe)),
            none("A role can trust the tokens of a provider that is added here."),
        );
    return card("Providers for roles", paged("Find a provider", arns, String, show, { size: 10 }), {
        flush: true,
        controls: may[actionOf("Create")] && button("Add provider", add, { small: true }),
    });
}
