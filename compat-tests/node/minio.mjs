// minio-js: a client with its own signing, chunking and XML code.
import assert from "node:assert/strict";
import { Readable } from "node:stream";
import * as Minio from "minio";
import { content, credentials, endpoint, md5, MIB, read, region, run, uniqueBucket } from "./checks.mjs";

const bucket = uniqueBucket("minio");
const minio = new Minio.Client({
  endPoint: endpoint.hostname,
  port: Number(endpoint.port) || (endpoint.protocol === "https:" ? 443 : 80),
  useSSL: endpoint.protocol === "https:",
  accessKey: credentials.accessKeyId,
  secretKey: credentials.secretAccessKey,
  region,
  pathStyle: true,
  partSize: 5 * MIB,
});
const get = async (key, options) => read(await minio.getObject(bucket, key, options));
const items = async stream => {
  const found = [];
  for await (const item of stream) {
    found.push(item);
  }

  return found;
};
const refusedWith = (code, promise) => assert.rejects(promise, fault => fault.code === code);

async function makeBucket() {
  await minio.makeBucket(bucket, region);
  assert.equal(await minio.bucketExists(bucket), true);
  assert.equal(await minio.bucketExists(`${bucket}-not`), false);
  assert.ok((await minio.listBuckets()).some(item => item.name === bucket));
}

async function smallAndLarge() {
  const small = content(5000, 1);
  const put = await minio.putObject(bucket, "dir/small ü+", small, small.length, { "Content-Type": "x/y", "X-Amz-Meta-Shape": "round" });
  assert.equal(put.etag, md5(small));
  const stat = await minio.statObject(bucket, "dir/small ü+");
  assert.deepEqual([stat.size, stat.etag, stat.metaData.shape, stat.metaData["content-type"]], [5000, md5(small), "round", "x/y"]);
  const large = content(12 * MIB + 3, 2);
  await minio.putObject(bucket, "dir/large", Readable.from([large.subarray(0, 7 * MIB), large.subarray(7 * MIB)]));
  assert.ok(large.equals(await get("dir/large")));
  assert.ok(large.subarray(100, 150).equals(await read(await minio.getPartialObject(bucket, "dir/large", 100, 50))));
}

async function listing() {
  const shallow = await items(minio.listObjectsV2(bucket, "", false));
  assert.deepEqual(shallow.map(item => item.prefix), ["dir/"]);
  const deep = await items(minio.listObjectsV2(bucket, "", true));
  assert.deepEqual(deep.map(item => item.name), ["dir/large", "dir/small ü+"]);
}

async function copies() {
  await minio.copyObject(bucket, "copy", `/${bucket}/dir/small ü+`);
  assert.ok(content(5000, 1).equals(await get("copy")));
  const source = new Minio.CopySourceOptions({ Bucket: bucket, Object: "dir/large" });
  await minio.composeObject(new Minio.CopyDestinationOptions({ Bucket: bucket, Object: "composed" }), [source, source]);
  const large = content(12 * MIB + 3, 2);
  assert.ok(Buffer.concat([large, large]).equals(await get("composed")));
}

async function incomplete() {
  await minio.initiateNewMultipartUpload(bucket, "never/done", {});
  const left = await items(minio.listIncompleteUploads(bucket, "never/", true));
  assert.deepEqual(left.map(item => item.key), ["never/done"]);
  await minio.removeIncompleteUpload(bucket, "never/done");
  assert.equal((await items(minio.listIncompleteUploads(bucket, "never/", true))).length, 0);
}

async function presigned() {
  const body = content(2000, 3);
  assert.equal((await fetch(await minio.presignedPutObject(bucket, "signed", 60), { method: "PUT", body })).status, 200);
  const got = await fetch(await minio.presignedGetObject(bucket, "signed", 60, { "response-content-type": "x/z" }));
  assert.equal(got.headers.get("content-type"), "x/z");
  assert.ok(body.equals(Buffer.from(await got.arrayBuffer())));
}

async function errors() {
  await refusedWith("NoSuchKey", minio.getObject(bucket, "absent"));
  await refusedWith("NotFound", minio.statObject(bucket, "absent"));
  await refusedWith("BucketNotEmpty", minio.removeBucket(bucket));
}

async function removeAll() {
  await minio.removeObjects(bucket, (await items(minio.listObjectsV2(bucket, "", true))).map(item => item.name));
  await minio.removeBucket(bucket);
}

async function postPolicy() {
  const own = `${bucket}-form`;
  await minio.makeBucket(own, region);
  try {
    const policy = minio.newPostPolicy();
    policy.setBucket(own);
    policy.setKeyStartsWith("up/");
    policy.setExpires(new Date(Date.now() + 60_000));
    policy.setContentLengthRange(1, 5000);
    const { postURL, formData } = await minio.presignedPostPolicy(policy);
    const form = new FormData();
    Object.entries({ ...formData, key: "up/form" }).forEach(([name, value]) => form.append(name, value));
    form.append("file", new Blob([content(4000, 5)]), "form");
    const answer = await fetch(postURL, { method: "POST", body: form });
    const text = await answer.text();
    assert.equal(answer.status, 204, text);
    assert.ok(content(4000, 5).equals(await read(await minio.getObject(own, "up/form"))));
    await minio.removeObject(own, "up/form");
  } finally {
    await minio.removeBucket(own);
  }
}

async function versionsAndTags() {
  const own = `${bucket}-v`;
  const versions = () => items(minio.listObjects(own, "", true, { IncludeVersion: true }));
  await minio.makeBucket(own, region);
  try {
    await minio.setBucketVersioning(own, { Status: "Enabled" });
    await minio.putObject(own, "k", "old");
    await minio.putObject(own, "k", "new");
    await minio.removeObject(own, "k");
    const entries = await versions();
    assert.deepEqual(entries.map(item => Boolean(item.isDeleteMarker)).sort(), [false, false, true]);
    const [young, old] = entries.filter(item => !item.isDeleteMarker);
    const which = { versionId: old.versionId };
    assert.equal((await read(await minio.getObject(own, "k", which))).toString(), "old");
    await minio.setObjectTagging(own, "k", { age: "old" }, which);
    assert.deepEqual(await minio.getObjectTagging(own, "k", which), [{ Key: "age", Value: "old" }]);
    assert.equal((await minio.getObjectTagging(own, "k", { versionId: young.versionId })).length, 0);
  } finally {
    await minio.removeObjects(own, (await versions()).map(item => ({ name: item.name, versionId: item.versionId })));
    await minio.removeBucket(own);
  }
}

async function extensions() {
  const own = `${bucket}-x`;
  await minio.makeBucket(own, region);
  await minio.putObject(own, "dir/a", "a", 1, { "X-Amz-Meta-Job": "nightly" });
  await minio.setObjectTagging(own, "dir/a", { keep: "yes" });
  const [entry] = await items(minio.extensions.listObjectsV2WithMetadata(own, "", true));
  assert.deepEqual([entry.metadata?.["X-Amz-Meta-Job"], entry.tags], ["nightly", { keep: "yes" }]);
  await refusedWith("NotImplemented", minio.setBucketVersioning(own, { Status: "Enabled", ExcludedPrefixes: [{ Prefix: "a" }] }));
  await minio.removeObject(own, "dir/", { forceDelete: true });
  await minio.removeBucket(own);
}

await run([
  ["make a bucket", makeBucket],
  ["put and get, in one piece and in parts", smallAndLarge],
  ["listing", listing],
  ["copy, and compose of parts on the server", copies],
  ["unfinished uploads are listed and removed", incomplete],
  ["presigned PUT and GET", presigned],
  ["errors have their codes", errors],
  ["delete many, then the bucket", removeAll],
  ["a form with a policy", postPolicy],
  ["versions and tags", versionsAndTags],
  ["MinIO's extensions work or are refused", extensions],
]);
