// The settings of LDAP and OIDC, which the server's configuration holds, and their tests.
import { call, mayAdmin, mayMinio, session } from "../kit/api.js";
import { button } from "../kit/controls.js";
import { fill, h, userText } from "../kit/dom.js";
import { note } from "../kit/feedback.js";
import { duration } from "../kit/format.js";
import { card, columns, facts, muted } from "../kit/layout.js";
import { manualLink } from "../kit/manual.js";
import { mappingsCard } from "./directory.js";
import { checkButton, findButton } from "./ldap.js";
import { lines } from "./parts.js";
import { providersCard } from "./providers.js";

const TRANSPORTS = { Tls: "TLS", StartTls: "StartTLS", Plain: "No TLS: the network can read passwords" };

const code = (text) => text && h("code", userText(text));
const secret = (isSet) => (isSet ? "Set, and never shown" : muted("None"));
const hasMappings = () => session.hasDirectory && mayMinio("ListUserPolicies");
const hasProviders = () => session.iamActions.includes("ListOpenIDConnectProviders");

export const offersSignOn = () =>
    session.maySeeSignOn || hasMappings() || hasProviders() || (session.hasDirectory && mayAdmin("GET /ldap"));

/** `test` is { query, success }, or false without the right. */
function settingsCard(title, rows, test, { fault, controls } = {}) {
    const result = h("div", { role: "status" }, fault && note("danger", "Nobody can sign in: ", userText(fault)));
    async function run() {
        fill(result);
        const { fault } = await call("POST", "sign-on", { query: test.query });
        fill(result, fault ? note("danger", "The test failed: ", userText(fault)) : note("success", test.success));
    }
    return card(title, [result, facts(rows)], { controls: [controls, test && button("Test", run, { small: true })] });
}

function directoryCard(ldap, mayTest) {
    const rows = ldap && [
        [ldap.usesSrv ? "SRV records" : "Servers", lines(ldap.servers)],
        ["Connection", [TRANSPORTS[ldap.transport], ldap.skipsVerification && ", certificate not verified"]],
        ["Lookup account", code(ldap.bindDn) || muted("None")],
        ["Its password", secret(ldap.hasPassword)],
        ["User bases", lines(ldap.userBases)],
        ["User filter", code(ldap.userFilter)],
        ["Group bases", lines(ldap.groupBases)],
        ["Group filter", code(ldap.groupFilter)],
        ["People are checked", `Every ${duration(ldap.checkSeconds)}`],
    ];
    const success =
        "The directory answers, and its bases and filters can be searched. Look up a person to see their groups.";
    const controls = session.hasDirectory && [findButton({ small: true }), checkButton({ small: true })];
    return settingsCard("Directory (LDAP)", rows ?? [], mayTest && { success }, { fault: ldap?.fault, controls });
}

function providerCard(one, mayTest) {
    const policies = one.rolePolicies?.length > 0 ? lines(one.rolePolicies) : ["Named by the claim ", code(one.claim)];
    const rows = [
        ["Address", code(one.url)],
        ["Client id", code(one.clientId)],
        ["Client secret", secret(one.hasSecret)],
        ["Redirect URI", h("code.user-select-all", userText(one.redirectUri))],
        ["Scopes", one.scopes.length > 0 ? code(one.scopes.join(" ")) : "All that the provider offers"],
        one.roles.length > 0 ? ["Roles", lines(one.roles)] : ["Policies", policies],
        one.readsUserInfo && ["Claims", "From the token and UserInfo"],
        one.roles.length === 0 && [
            "Keys work",
            one.keySeconds ? `For ${duration(one.keySeconds)} after a sign-in` : "Until their owner is locked out",
        ],
    ];
    const success =
        "The provider answers, has signing keys, and does not refuse this client. Only a sign-in proves the secret, the redirect URI and the claims.";
    return settingsCard(`Single sign-on: ${one.name}`, rows, mayTest && { query: { provider: one.id }, success });
}

const absent = (title, page) => card(title, h("p", muted("It is not configured. "), manualLink("Set it up", page)));

export async function signOnTab() {
    const [settings, ...cards] = await Promise.all([
        session.maySeeSignOn && call("GET", "sign-on"),
        hasMappings() && mappingsCard(),
        hasProviders() && providersCard(),
    ]);
    const { ldap, oidc = [], mayTest = false } = settings || {};
    return {
        about: settings && "The settings come from this gateway's configuration, and are changed there.",
        content: [
            columns(
                ldap || session.hasDirectory
                    ? (ldap || mayAdmin("GET /ldap")) && directoryCard(ldap, mayTest)
                    : settings && absent("Directory (LDAP)", "ldap.md"),
                oidc.map((one) => providerCard(one, mayTest)),
                settings && oidc.length === 0 && absent("Single sign-on (OIDC)", "oidc.md"),
            ),
            cards,
        ],
    };
}
