import assert from "node:assert/strict";
import { card, follow, inspect, see, signIn } from "../browser.mjs";
import { allow, createUser } from "../store.mjs";

export default {
    async "a store outside a group names the two commands that form one"(page) {
        await follow(page, "Sites");
        await see(card(page, "Add a site"), "This store belongs to no group of sites.");
        await inspect(page, "sites");
    },

    async "a secondary shows its changes at risk and its failed versions, and offers a watcher no change"() {
        const watcher = await signIn(await createUser("site-watcher", allow("ambry:GetSites")));
        const atRisk = { changes: 3, sizeBytes: 2048, ageSeconds: 70, isLowerBound: false };
        const failed = [{ bucket: "photos", key: "<b>cat</b>", cause: "this site lacks the master key" }];
        const peer = { name: "east", addresses: ["east:9100"], fault: "it does not answer", failed, notes: [] };
        const json = {
            site: { name: "west", primary: "east", epoch: 1, needsPromotion: false, atRisk },
            peers: [{ ...peer, isComparing: false, backlog: 3, lagSeconds: 70 }],
            blockedKeys: [],
            problems: [],
        };
        await watcher.route(/\/sites$/, (route) => route.fulfill({ json }));
        await follow(watcher, "Sites");
        await see(card(watcher, "This site"), "3 changes, 2 KiB");
        await see(card(watcher, "Peers"), "it does not answer");
        await see(card(watcher, "Failed versions"), "photos/<b>cat</b>");
        await inspect(watcher, "sites-secondary");
        assert.equal(await watcher.getByRole("main").getByRole("button").count(), 0);
    },

    async "an operator skips a failed version, retries it, and withdraws an invitation"() {
        const operator = await signIn(await createUser("site-operator", allow("ambry:*")));
        const atRisk = { changes: 0, sizeBytes: 0, ageSeconds: 0, isLowerBound: false };
        const failed = [{ bucket: "photos", key: "a&b", cause: "the peer cannot read it" }];
        const peer = { name: "east", addresses: ["east:9100"], failed, failedCount: 1, skippedCount: 0, notes: [] };
        const json = {
            site: { name: "west", primary: "east", epoch: 1, needsPromotion: false, atRisk },
            peers: [{ ...peer, isComparing: false, backlog: 0, lagSeconds: 0 }],
            blockedKeys: [],
            problems: [],
            invitations: [{ name: "north", expiresAt: "2030-01-01T00:00:00Z" }],
            removed: [{ name: "south", accessKeys: ["KNOWN"], accessKeyCount: 1, masterKeys: [], sessionKey: true }],
        };
        await operator.route(/\/sites$/, (route) => route.fulfill({ json }));
        await operator.route(/\/sites\/(peers|invitations)\//, (route) => route.fulfill({ body: "done" }));
        const press = (place, name) => place.getByRole("button", { name }).click();
        await follow(operator, "Sites");
        await press(card(operator, "Failed versions"), "Skip");
        await Promise.all([
            operator.waitForRequest(/east\/give-up\?bucket=photos&key=a%26b$/),
            press(operator.getByRole("dialog"), "Skip"),
        ]);
        await Promise.all([operator.waitForRequest(/east\/retry/), press(card(operator, "Peers"), "Retry")]);
        await see(card(operator, "Secrets to replace"), "KNOWN");
        await press(card(operator, "Invitations"), "Withdraw");
        await Promise.all([
            operator.waitForRequest(/invitations\/north$/),
            press(operator.getByRole("dialog"), "Withdraw"),
        ]);
    },
};
