// This site, its peers, and the changes that no peer has. An invitation gives all keys, so it needs an admin token.
import { detail, findingsCard, REFRESH } from "../health/parts.js";
import { admin, mayAdmin } from "../kit/api.js";
import { button, check, field } from "../kit/controls.js";
import { change, typedConfirmation } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { notify } from "../kit/feedback.js";
import { bytes, count, duration, number, time } from "../kit/format.js";
import { actions, badge, card, empty, facts, heading, region, table } from "../kit/layout.js";

const STATUS = "GET /sites";
const VERIFY = "POST /sites/verify";
const REPAIR = "POST /sites/repair";
const PROMOTE = "POST /sites/promote";
const REMOVE = "DELETE /sites/peers/{name}";
const ADDRESS = "POST /sites/peers/{name}/address";
const RETRY = "POST /sites/peers/{name}/retry";
const GIVE_UP = "POST /sites/peers/{name}/give-up";
const WITHDRAW = "DELETE /sites/invitations/{name}";
const FAILED_SHOWN = 100;

const offer = (route, label, action, kind) => mayAdmin(route) && button(label, action, { small: true, kind });

const start = (route) => async () => {
    await admin(route);
    notify("The job has started. Health shows its progress under Jobs.");
};

function changeGroup(title, label, name, warning, call) {
    const content = [h("p", warning), check("Even if this site lacks data", "force"), typedConfirmation(name)];
    change(title, content, { label, danger: true, submit: ({ force }) => call(force ? { force: true } : {}) });
}

function promote(name) {
    const warning = "This site's users and bucket settings replace those of all other sites.";
    changeGroup("Promote this site", "Promote", name, warning, (flags) => admin(PROMOTE, flags));
}

function remove(name) {
    const warning = "The site cannot return. Changes that only that site has are lost.";
    changeGroup("Remove site", "Remove", name, warning, (flags) => admin(REMOVE, { name, ...flags }));
}

function setAddress(name) {
    const help = "HOST:PORT of its site listener. Needed only if both sites have moved.";
    const submit = ({ address }) => admin(ADDRESS, { name, address: address.trim() });
    change("Set the address", field("Address", "address", { required: true, help }), { submit });
}

async function retry(name) {
    await admin(RETRY, { name });
    notify("The failed and skipped versions are tried again.");
}

function skip({ peer, bucket, key }) {
    const content = [
        h("p", "This site then lacks ", userText(`${bucket}/${key}`), " until a retry brings it."),
        check("All failed versions of this bucket", "all"),
    ];
    const submit = ({ all }) => admin(GIVE_UP, { name: peer, bucket, ...(all ? {} : { key }) });
    change("Skip failed versions", content, { label: "Skip", danger: true, submit });
}

function describeRisk({ changes, sizeBytes, ageSeconds, isLowerBound }) {
    if (changes === 0) return isLowerBound ? "Unknown until a peer has compared itself with this site" : "Nothing";
    const sum = `${isLowerBound ? "At least " : ""}${count(changes, "change")}, ${bytes(sizeBytes)}`;
    return [sum, detail(`The oldest is ${duration(ageSeconds)} old.`)];
}

const isDeciding = (site) => site.name === site.primary && !site.needsPromotion;

const ownCard = ({ site, peers, blockedKeys }) =>
    card(
        "This site",
        facts([
            ["Name", userText(site.name)],
            ["Primary", [userText(site.primary), detail(`Epoch ${site.epoch}`)]],
            ["At risk", peers.length > 0 ? describeRisk(site.atRisk) : "All data: there is no peer"],
            ["Blocked keys", blockedKeys.length > 0 && userText(blockedKeys.join(", "))],
        ]),
        {
            controls: actions(
                peers.length > 0 && [offer(VERIFY, "Verify", start(VERIFY)), offer(REPAIR, "Repair", start(REPAIR))],
                !isDeciding(site) && !site.isRemoved && offer(PROMOTE, "Promote", () => promote(site.name), "warn"),
            ),
        },
    );

function stateOf({ fault, comparesAt, notes }) {
    const state = comparesAt == null ? badge("followed", "success") : badge("comparing", "info");
    return [fault ? badge("not followed", "danger") : state, detail(fault ?? comparesAt), notes.map(detail)];
}

function peersCard({ site, peers }) {
    const columns = [
        ["Site", (peer) => [userText(peer.name), detail(peer.addresses.join(", "))]],
        ["State", stateOf],
        ["Backlog", (peer) => (peer.isComparing ? "comparing" : number(peer.backlog)), "number wide-only"],
        ["Lag", (peer) => duration(peer.lagSeconds), "number"],
    ];
    const controls = ({ name, failedCount, skippedCount }) =>
        actions(
            failedCount + skippedCount > 0 && offer(RETRY, "Retry", () => retry(name)),
            offer(ADDRESS, "Set address", () => setAddress(name)),
            isDeciding(site) && offer(REMOVE, "Remove", () => remove(name), "warn"),
        );
    if ([RETRY, ADDRESS, REMOVE].some((route) => mayAdmin(route))) columns.push(["Actions", controls]);
    return card("Peers", table("Peers", columns, peers, empty("globe", "No site has joined yet.")), { flush: true });
}

function failedCard({ peers }) {
    const rowsOf = (state) =>
        peers.flatMap((peer) => (peer[state] ?? []).map((one) => ({ ...one, peer: peer.name, state })));
    const failed = [...rowsOf("failed"), ...rowsOf("skipped")];
    const columns = [
        ["Object", (one) => userText(`${one.bucket}/${one.key}`)],
        ["From", (one) => userText(one.peer)],
        ["Cause", (one) => [userText(one.cause), one.state === "skipped" && detail("Skipped")]],
    ];
    if (mayAdmin(GIVE_UP)) {
        columns.push(["Actions", (one) => one.state === "failed" && offer(GIVE_UP, "Skip", () => skip(one), "warn")]);
    }
    const rows = failed.slice(0, FAILED_SHOWN);
    return rows.length > 0 && card("Failed versions", table("Failed versions", columns, rows), { flush: true });
}

function withdraw(name) {
    const content = h("p", "No store can join with the invitation for ", userText(name), " any more.");
    change("Withdraw invitation", content, { label: "Withdraw", submit: () => admin(WITHDRAW, { name }) });
}

function invitationsCard({ invitations }) {
    const columns = [
        ["Site", (one) => userText(one.name)],
        ["Open until", (one) => time(one.expiresAt)],
        mayAdmin(WITHDRAW) && ["Actions", (one) => offer(WITHDRAW, "Withdraw", () => withdraw(one.name), "warn")],
    ];
    return invitations?.length > 0 && card("Invitations", table("Invitations", columns, invitations), { flush: true });
}

const removedCard = ({ name, accessKeys, accessKeyCount, masterKeys, sessionKey }) =>
    card("Secrets to replace", [
        h("p", "The removed site ", userText(name), " still knows these secrets."),
        facts([
            ["Key of sessions", sessionKey && "End all sessions."],
            ["Access keys", accessKeyCount > 0 && [number(accessKeyCount), detail(accessKeys.join(", "))]],
            ["Master keys", masterKeys.length > 0 && userText(masterKeys.join(", "))],
        ]),
    ]);

const addCard = (site) =>
    card("Add a site", [
        !site && h("p", "This store belongs to no group of sites."),
        h("p", "Start both stores with ", h("code", "--site-listen"), ". These commands need an admin token:"),
        facts([
            [site ? "At the primary" : "Where the data is", h("code", "ambryctl site add NAME")],
            ["At the empty store", h("code", "ambryctl site join INVITATION")],
        ]),
    ]);

async function load(signal) {
    const status = await admin(STATUS, {}, { signal });
    return [
        findingsCard(status.problems),
        !!status.site && [ownCard(status), peersCard(status), failedCard(status)],
        invitationsCard(status),
        (status.removed ?? []).map(removedCard),
        addCard(status.site),
    ];
}

function page({ path, signal }) {
    if (path.length > 0) return null;
    return [
        heading("Sites", { about: "The stores that hold the same buckets, and all accept writes." }),
        region(() => load(signal), { every: REFRESH, signal }),
    ];
}

export default { name: "sites", label: "Sites", icon: "globe", isOffered: () => mayAdmin(STATUS), page };
