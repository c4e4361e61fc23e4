import { admin, call, mayAdmin } from "../kit/api.js";
import { button, field, rowButton } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { actions, card, facts, table } from "../kit/layout.js";
import { manualLink } from "../kit/manual.js";
import { getSetting, putSetting } from "../kit/s3.js";
import { list } from "../kit/xml.js";

const LIST = "GET /buckets/{bucket}/cache-defaults";
const SET = "POST /buckets/{bucket}/cache-defaults";

export async function websiteCard({ name, may }) {
    const site = await getSetting(name, "website");
    const address = site && (await call("GET", "address", { query: { bucket: name } })).website;
    const [index, error] = [site?.IndexDocument?.Suffix, site?.ErrorDocument?.Key];
    const host = site?.RedirectAllRequestsTo?.HostName;
    const rules = list(site?.RoutingRules?.RoutingRule).length;
    const submit = ({ Suffix, Key }) =>
        putSetting(name, "website", {
            WebsiteConfiguration: {
                IndexDocument: { Suffix },
                ErrorDocument: Key ? { Key } : undefined,
                RoutingRules: site?.RoutingRules,
            },
        });
    const edit = () =>
        change(
            "Website",
            [
                h("p", "The website listener serves only the objects that everybody may read."),
                host && h("p", "This replaces the redirect of all requests."),
                field("Index document", "Suffix", { value: index ?? "index.html", required: true }),
                field("Error document", "Key", { value: error }),
            ],
            { submit },
        );
    const remove = () =>
        change("Turn the website off", h("p", "Its configuration is deleted. The objects stay."), {
            label: "Turn off",
            danger: true,
            submit: () => putSetting(name, "website"),
        });
    return card(
        "Website",
        site
            ? facts([
                  [
                      "Address",
                      address
                          ? h("a.text-break", { href: address, target: "_blank" }, address)
                          : ["None: this gateway has no ", manualLink("website listener", "websites.md")],
                  ],
                  ["Redirects to", host && userText(host)],
                  ["Index document", index && userText(index)],
                  ["Error document", error && userText(error)],
                  ["Routing rules", `${rules}`],
              ])
            : [h("strong", "Off. "), "The bucket is not served as a website."],
        {
            controls: actions(
                site && may.DeleteBucketWebsite && button("Turn off", remove, { small: true }),
                may.PutBucketWebsite && button(site ? "Edit" : "Enable", edit, { small: true }),
            ),
        },
    );
}

export async function cacheCard({ name }) {
    if (!mayAdmin(LIST)) return false;
    const set = (prefix, cacheControl) => admin(SET, { bucket: name }, { body: { prefix, cacheControl } });
    const edit = (old) =>
        change(
            "Default Cache-Control",
            [
                !old && field("Prefix", "prefix", { help: "Empty means all keys. The longest prefix applies." }),
                field("Cache-Control", "value", { value: old?.cacheControl ?? "max-age=3600", required: true }),
            ],
            { submit: ({ prefix, value }) => set(old?.prefix ?? prefix, value) },
        );
    const remove = ({ prefix }) =>
        change("Remove this default", h("p", "The other defaults stay."), {
            label: "Remove",
            danger: true,
            submit: () => set(prefix, ""),
        });
    const buttons = (rule) =>
        actions(
            rowButton(`Edit ${rule.prefix || "all keys"}`, "pen", () => edit(rule)),
            rowButton(`Remove ${rule.prefix || "all keys"}`, "trash", () => remove(rule)),
        );
    return card(
        "Cache defaults",
        table(
            "Default Cache-Control by prefix",
            [
                ["Prefix", (rule) => (rule.prefix ? userText(rule.prefix) : "All keys")],
                ["Cache-Control", (rule) => userText(rule.cacheControl)],
                mayAdmin(SET) && ["", buttons],
            ],
            (await admin(LIST, { bucket: name })).defaults,
            h(".card-body", "There are none. Anonymous readers get a default for objects without Cache-Control."),
        ),
        { flush: true, controls: mayAdmin(SET) && button("Add default", () => edit(), { small: true }) },
    );
}
