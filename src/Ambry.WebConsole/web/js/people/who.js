// "Who can read this?", for a bucket and for an object.
import { admin, mayAdmin, session } from "../kit/api.js";
import { button, field, form, select, submitButton } from "../kit/controls.js";
import { dialog } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { actions, badge, card, muted, region, table } from "../kit/layout.js";
import { explainHref } from "./explain.js";
import { nameOf } from "./iam.js";
import { none } from "./parts.js";

const WHO = "GET /access/who";
const TITLE = "Who can read this?";
const ACTIONS = [
    ["s3:GetObject", "Read"],
    ["s3:PutObject", "Write"],
    ["s3:DeleteObject", "Delete"],
    ["s3:ListBucket", "List"],
];
const KINDS = { root: "Account", user: "User", external: "User", role: "Role" };

function nameCell({ principal, name, isMapping }, question) {
    if (isMapping) return [h("span.fw-semibold.me-2", userText(name)), badge("LDAP")];
    const [, account, kind] = /^arn:aws:iam::(\d+):(\w+)/.exec(principal) ?? [];
    const address = explainHref({ user: principal, ...question });
    return [
        h("a.fw-semibold.me-2", { href: address }, account ? userText(name) : "Anyone"),
        account ? badge(KINDS[kind]) : badge("Public", "warning"),
        account && account !== session.accountNumber && h(".small", muted(`account ${account}`)),
    ];
}

/** `questionOf()` returns the present question; `restart()` of the result asks it from the first page. */
function answers(questionOf) {
    let markers = [];
    const moveTo = (path) => {
        markers = path;
        return element.refresh();
    };
    const element = region(async () => {
        const question = questionOf();
        const { principals, mappings, gap, nextMarker } = await admin(WHO, { ...question, marker: markers.at(-1) });
        const definitions = [
            ["Who", (one) => nameCell(one, question), "w-50"],
            ["Allowed", (one) => [one.cause, h(".small", muted(userText(one.policies.map(nameOf).join(", "))))]],
        ];
        const turns = [
            markers.length > 0 && button("Previous", () => moveTo(markers.slice(0, -1)), { small: true }),
            nextMarker && button("Next", () => moveTo([...markers, nextMarker]), { small: true }),
        ];
        return [
            table(
                "Allowed callers",
                definitions,
                [...principals, ...(mappings ?? []).map((one) => ({ ...one, isMapping: true }))],
                none(turns.some(Boolean) ? "Nobody on this page." : "Nobody."),
            ),
            h(
                ".actions.justify-content-between.border-top.px-3.py-2.small",
                muted("For a request now, over TLS, from no particular address. Share links also give access. ", gap),
                actions(turns),
            ),
        ];
    });
    return Object.assign(element, { restart: () => moveTo([]) });
}

export function whoCard(bucket) {
    if (!mayAdmin(WHO)) return null;
    const result = answers(() => {
        const { right: action, key } = Object.fromEntries(new FormData(question));
        return action === "s3:ListBucket"
            ? { action, resource: bucket, context: `s3:prefix=${key}` }
            : { action, resource: `${bucket}/${key || "*"}` };
    });
    const question = form(
        result.restart,
        h(
            ".row.gx-2.align-items-end",
            h(".col-sm-3", select("Right", "right", ACTIONS, { onchange: result.restart })),
            h(".col", field("Key or folder", "key", { placeholder: "The bucket as a whole" })),
            h(".col-auto.mb-3", submitButton("Check", { kind: "plain" })),
        ),
    );
    const caveat = h("p.small", muted("A right on only one folder or object appears when you enter its name."));
    return card(TITLE, [h(".px-3.pt-3.border-bottom", question, caveat), result], { flush: true });
}

/** An item for an object's menu; false without the right. */
export function whoItem(bucket, { key, versionId }) {
    const question = {
        action: versionId ? "s3:GetObjectVersion" : "s3:GetObject",
        resource: `${bucket}/${key}`,
        context: versionId && `s3:versionid=${versionId}`,
    };
    const show = () =>
        void dialog(
            TITLE,
            card(
                null,
                answers(() => question),
                { flush: true },
            ),
            { wide: true },
        );
    return mayAdmin(WHO) && [TITLE, show, "users"];
}
