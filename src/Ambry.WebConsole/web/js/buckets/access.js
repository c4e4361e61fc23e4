import { session } from "../kit/api.js";
import { button, check } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h } from "../kit/dom.js";
import { note } from "../kit/feedback.js";
import { badge, card } from "../kit/layout.js";
import { indented, policyEditor } from "../kit/policy-editor.js";
import { policyInWords } from "../kit/policy-words.js";
import { getSetting, putSetting } from "../kit/s3.js";
import { whoCard } from "../people/who.js";
import { corsCard } from "./cors.js";
import { publicFoldersCard, readPolicy } from "./public-folders.js";

const BLOCKS = Object.entries({
    BlockPublicPolicy: "Refuse new public policies",
    RestrictPublicBuckets: "Ignore an existing public policy",
    BlockPublicAcls: "Refuse new public ACLs",
    IgnorePublicAcls: "Ignore existing public ACLs",
});

function templatesFor(arn) {
    const [both, user] = [[arn, `${arn}/*`], { AWS: `arn:aws:iam::${session.accountNumber}:user/NAME` }];
    const allow = (Principal, Action, Resource) => [{ Effect: "Allow", Principal, Action, Resource }];
    return {
        "Anyone can download": allow("*", "s3:GetObject", `${arn}/*`),
        "Anyone can download one folder": allow("*", "s3:GetObject", `${arn}/FOLDER/*`),
        "One user can read": allow(user, ["s3:ListBucket", "s3:GetObject"], both),
        "One user can read and write": allow(
            user,
            ["s3:ListBucket", "s3:GetObject", "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload"],
            both,
        ),
        "Refuse requests without TLS": [
            {
                Effect: "Deny",
                Principal: "*",
                Action: "s3:*",
                Resource: both,
                Condition: { Bool: { "aws:SecureTransport": "false" } },
            },
        ],
    };
}

function policyCard({ name, may }, text) {
    const arn = `arn:aws:s3:::${name}`;
    const edit = () =>
        change(
            "Bucket policy",
            [
                h("p", "The bucket's ARN is ", h("code.user-select-all", arn)),
                policyEditor({ kind: "bucket", bucket: name, text, templates: templatesFor(arn) }),
            ],
            { wide: true, submit: ({ policy }) => putSetting(name, "policy", policy) },
        );
    const remove = () =>
        change("Remove the bucket policy", h("p", "Its permissions and its denials both end."), {
            label: "Remove",
            danger: true,
            submit: () => putSetting(name, "policy"),
        });
    return card(
        "Bucket policy",
        text ? [policyInWords(text), h("pre.preview", { tabindex: 0 }, indented(text))] : "This bucket has no policy.",
        {
            controls: [
                text && may.DeleteBucketPolicy && button("Remove", remove, { small: true, kind: "warn" }),
                may.PutBucketPolicy && button(text ? "Edit policy" : "Add policy", edit, { small: true }),
            ],
        },
    );
}

async function blockCard({ name, may }) {
    const present = await getSetting(name, "publicAccessBlock");
    const isOn = (key) => present?.[key] === "true";
    const submit = (values) =>
        putSetting(name, "publicAccessBlock", {
            PublicAccessBlockConfiguration: Object.fromEntries(BLOCKS.map(([key]) => [key, key in values])),
        });
    const edit = () =>
        change(
            "Block public access",
            BLOCKS.map(([key, label]) => check(label, key, { checked: isOn(key) })),
            { submit },
        );
    return card(
        "Block public access",
        h(
            ".columns",
            BLOCKS.map(([key, label]) => h(".py-1", isOn(key) ? badge("On", "success") : badge("Off"), " ", label)),
        ),
        { controls: may.PutBucketPublicAccessBlock && button("Edit", edit, { small: true }) },
    );
}

export const accessPage = (bucket) =>
    Promise.all([
        bucket.publicBy &&
            note(
                "warning",
                `This bucket is public: its ${bucket.publicBy} gives access to anyone who reaches the server.`,
            ),
        bucket.may.GetBucketPolicy &&
            readPolicy(bucket.name).then((text) => [publicFoldersCard(bucket, text), policyCard(bucket, text)]),
        bucket.may.GetBucketPublicAccessBlock && blockCard(bucket),
        bucket.may.GetBucketCORS && corsCard(bucket),
        whoCard(bucket.name),
    ]);
