// The statements of the editors' templates, and of a program's key.
import { session } from "../kit/api.js";
import { policyEditor } from "../kit/policy-editor.js";
import { arnOf } from "./iam.js";

const READ = ["s3:GetObject", "s3:GetObjectVersion", "s3:GetObjectTagging"];
const WRITE = [
    "s3:PutObject",
    "s3:PutObjectTagging",
    "s3:DeleteObject",
    "s3:AbortMultipartUpload",
    "s3:ListMultipartUploadParts",
];
const OWN_KEYS = [
    "iam:ListAccessKeys",
    "iam:GetAccessKeyLastUsed",
    "iam:CreateAccessKey",
    "iam:UpdateAccessKey",
    "iam:DeleteAccessKey",
];

const allow = (Action, Resource, Condition) => ({ Effect: "Allow", Action, Resource, Condition });

/** The bucket and the prefix are patterns. */
export function objectRights(bucket, prefix, mayWrite) {
    const arn = `arn:aws:s3:::${bucket}`;
    return [
        allow(mayWrite ? [...READ, ...WRITE] : READ, `${arn}/${prefix}*`),
        allow(
            ["s3:ListBucket", "s3:ListBucketVersions"],
            arn,
            prefix ? { StringLike: { "s3:prefix": `${prefix}*` } } : undefined,
        ),
        allow(["s3:GetBucketLocation", ...(mayWrite && !prefix ? ["s3:ListBucketMultipartUploads"] : [])], arn),
        ...(bucket === "*" ? [allow("s3:ListAllMyBuckets", "*")] : []),
    ];
}

export const identityEditor = (text, kind = "identity") =>
    policyEditor({
        kind,
        text,
        templates: {
            "Read one bucket": objectRights("BUCKET", "", false),
            "Read and write one bucket": objectRights("BUCKET", "", true),
            "A home folder for each user": objectRights("BUCKET", "${aws:username}/", true),
            "Restore deleted objects in one bucket": [
                ...objectRights("BUCKET", "", true),
                allow(["undo:List", "undo:Restore"], "arn:aws:s3:::BUCKET/*"),
            ],
            ...(kind !== "minio" && {
                "Manage own access keys": [
                    allow(OWN_KEYS, [arnOf("User", "${aws:username}"), arnOf("User", "*/${aws:username}")]),
                ],
            }),
            "Never delete a version": [{ Effect: "Deny", Action: "s3:DeleteObjectVersion", Resource: "*" }],
            ...(kind !== "minio" &&
                session.isRootAccount && { "View the store's health": [allow(["ambry:Get*", "ambry:List*"], "*")] }),
        },
    });

export function trustEditor(text) {
    const trust = (Action, Principal, Condition) => [{ Effect: "Allow", Principal, Action, Condition }];
    const templates = {
        "One user": trust("sts:AssumeRole", { AWS: arnOf("User", "NAME") }),
        "Users whose policies allow it": trust("sts:AssumeRole", { AWS: `arn:aws:iam::${session.accountNumber}:root` }),
        "A person at an OIDC provider": trust(
            "sts:AssumeRoleWithWebIdentity",
            { Federated: arnOf("oidc-provider", "sso.example.com") },
            { StringEquals: { "sso.example.com:aud": "CLIENT", "sso.example.com:sub": "SUBJECT" } },
        ),
    };
    return policyEditor({ kind: "trust", text, templates });
}
