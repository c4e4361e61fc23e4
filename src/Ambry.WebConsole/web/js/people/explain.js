// "Why was this denied?": the gateway's decision of an imagined request, or else IAM's simulation of it.
import { admin, ApiError, iam, mayAdmin, orNull, session } from "../kit/api.js";
import { field, form, submitButton } from "../kit/controls.js";
import { h, userText } from "../kit/dom.js";
import { note } from "../kit/feedback.js";
import { badge, card, muted, region, table } from "../kit/layout.js";
import { go, href } from "../kit/routes.js";
import { s3Response } from "../kit/s3.js";
import { list } from "../kit/xml.js";
import { arnOf } from "./iam.js";

export const EXPLAIN = "GET /access/explain";
export const explainHref = (question) => href(["people", "explain"], question);

const COMMON_ACTIONS = [
    "s3:GetObject",
    "s3:PutObject",
    "s3:DeleteObject",
    "s3:ListBucket",
    "s3:CreateBucket",
    "s3:ListAllMyBuckets",
    "sts:AssumeRole",
];
const CAUSES = {
    allowed: "by a policy",
    explicitDeny: "with an explicit deny",
    implicitDeny: "because no policy allows it",
};

/** A bare name means a user of the caller's account, if there is one. */
async function resolve(name) {
    if (/[:/]|^(anonymous|root)$/.test(name)) return name;
    if (name === session.name) return session.arn;
    const found = await iam("GetUser", { UserName: name }).catch(orNull(400, 403, 404));
    return found?.User.Arn ?? name;
}

function contextEntries(lines) {
    const pairs = lines.map((line) => /^([^=]+)=(.*)$/.exec(line));
    if (pairs.includes(null)) throw new ApiError(400, "Write every condition key as KEY=VALUE.");
    return [...new Set(pairs.map(([, key]) => key))].flatMap((key, i) => {
        const entry = `ContextEntries.member.${i + 1}.ContextKey`;
        const values = pairs
            .filter((pair) => pair[1] === key)
            .map(([, , value], j) => [`${entry}Values.member.${j + 1}`, value]);
        return [[`${entry}Name`, key], ...values];
    });
}

/** Returns the shape of the admin operation's answer. */
async function simulate({ user, action, resource: text, context }) {
    const principal = user.startsWith("arn:")
        ? user.replace(/:sts::(\d+):assumed-role\/([^/]+).*/, ":iam::$1:role/$2")
        : arnOf("User", user);
    const resource = /^(arn:|\*$)/.test(text) ? text : `arn:aws:s3:::${text.replace(/^s3:\/\//, "")}`;
    const bucket = /^arn:aws:s3:::([^/]+)/.exec(resource)?.[1];
    const policy =
        bucket && (await s3Response("GET", bucket, { query: { policy: "" } }).catch(orNull(400, 403, 404, 405)));
    const { EvaluationResults } = await iam("SimulatePrincipalPolicy", {
        PolicySourceArn: principal,
        "ActionNames.member.1": action,
        "ResourceArns.member.1": resource,
        ResourcePolicy: await policy?.text(),
        ...Object.fromEntries(contextEntries(context)),
    });
    const { EvalDecision, MatchedStatements } = EvaluationResults.member;
    const settings = [
        ...list(MatchedStatements?.member).map((one) => `deciding policy: ${one.SourcePolicyId}`),
        "IAM's simulation assumes a resource of your account, and ignores ACLs and public access blocks",
        bucket && !policy && "the bucket has no policy that you can read",
    ].filter(Boolean);
    return {
        principal,
        action,
        resource,
        isAllowed: EvalDecision === "allowed",
        cause: CAUSES[EvalDecision],
        statements: [],
        settings,
    };
}

const effectOf = ({ isDeny, applies }) =>
    badge(isDeny ? "Deny" : "Allow", applies ? (isDeny ? "danger" : "success") : "secondary");

const STATEMENTS = [
    [
        "Statement",
        (one) => [
            userText(one.policyName || one.source),
            h(
                ".small",
                muted(one.policyName && `${one.source}, `, `statement ${one.number} `, one.sid && userText(one.sid)),
            ),
        ],
    ],
    ["Result", (one) => [effectOf(one), " ", h(one.applies ? "strong" : "span", userText(one.detail))], "w-50"],
];

async function answer({ user, action, resource, context = "" }) {
    const lines = context.split(/\r?\n/).filter((line) => line.trim());
    const question = { user: await resolve(user.trim()), action: action.trim(), resource, context: lines };
    const result = await (mayAdmin(EXPLAIN) ? admin(EXPLAIN, question) : simulate(question));
    const statements = result.statements.toSorted((a, b) => b.applies - a.applies);
    return [
        note(
            result.isAllowed ? "success" : "danger",
            h(
                ".fs-5",
                { role: "status" },
                h("strong", result.isAllowed ? "Allowed " : "Denied "),
                userText(result.cause),
            ),
            h(".small", userText(result.principal), " · ", userText(result.action), " · ", userText(result.resource)),
        ),
        statements.length > 0 && card("Statements", table("Statements", STATEMENTS, statements), { flush: true }),
        result.settings.length > 0 &&
            card(
                "Circumstances",
                h(
                    "ul.ps-3",
                    result.settings.map((line) => h("li", userText(line))),
                ),
            ),
    ];
}

export function explainTab(query) {
    const input = (label, name, options) => field(label, name, { required: true, value: query[name], ...options });
    const question = form(
        (values) => go(explainHref(values)),
        h(
            ".row.gx-3",
            h(
                ".col-lg-5",
                input("Who", "user", {
                    help: mayAdmin(EXPLAIN)
                        ? "A user, an account, an ARN, an access key or “anonymous”."
                        : "A user, or the ARN of a role.",
                }),
            ),
            h(
                ".col-lg-3",
                input("Action", "action", { list: "common-actions", value: query.action ?? COMMON_ACTIONS[0] }),
            ),
            h(".col-lg-4", input("Resource", "resource", { help: "bucket, bucket/key, an ARN or *" })),
        ),
        h(
            "datalist",
            { id: "common-actions" },
            COMMON_ACTIONS.map((value) => h("option", { value })),
        ),
        h(
            "details.mb-3",
            { open: Boolean(query.context) },
            h("summary.mb-1", "Conditions"),
            input("Condition keys", "context", {
                required: false,
                rows: 2,
                help: "One a line, such as aws:SourceIp=10.0.0.1 or s3:prefix=reports/",
            }),
        ),
        submitButton("Check"),
    );
    return {
        about: "Check a request against today's policies, without sending it.",
        content: [
            card(null, question),
            Boolean(query.user && query.action && query.resource) && region(() => answer(query)),
        ],
    };
}
