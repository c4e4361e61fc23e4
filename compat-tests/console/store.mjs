// The AWS SDK prepares the store, and confirms what the console claims to have done.
import { IAM } from "@aws-sdk/client-iam";
import { S3 } from "@aws-sdk/client-s3";
import { credentials, endpoint, region } from "../node/checks.mjs";

const settings = { endpoint: endpoint.href, region, credentials, forcePathStyle: true };
export const s3As = (keys) => new S3({ ...settings, credentials: { ...keys } });
export const s3 = new S3(settings);
export const iam = new IAM(settings);

export const HOSTILE = "<img src=x onerror=alert(1)>";

export const policy = (...Statement) => JSON.stringify({ Version: "2012-10-17", Statement });
export const allow = (Action, Resource = "*", Condition) => ({ Effect: "Allow", Action, Resource, Condition });

export async function put(Bucket, objects) {
    for (const [Key, Body] of Object.entries(objects)) await s3.putObject({ Bucket, Key, Body });
}

export async function createBucket(Bucket, objects = {}, { versioned } = {}) {
    await s3.createBucket({ Bucket });
    if (versioned) await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: "Enabled" } });
    await put(Bucket, objects);
}

export const textOf = async (Bucket, Key) => (await s3.getObject({ Bucket, Key })).Body.transformToString();

export const keysOf = async (Bucket, Prefix) =>
    ((await s3.listObjectsV2({ Bucket, Prefix })).Contents ?? []).map((one) => one.Key);

/** Returns the keys of a new IAM user. */
export async function createUser(UserName, ...statements) {
    await iam.createUser({ UserName });
    if (statements.length > 0)
        await iam.putUserPolicy({ UserName, PolicyName: "own", PolicyDocument: policy(...statements) });
    const { AccessKey } = await iam.createAccessKey({ UserName });
    return { accessKeyId: AccessKey.AccessKeyId, secretAccessKey: AccessKey.SecretAccessKey };
}
