// The AWS SDK for JavaScript, version 3, as a server uses it.
import assert from "node:assert/strict";
import { Readable } from "node:stream";
import {
  CopyObjectCommand, CreateBucketCommand, DeleteBucketCommand, DeleteObjectCommand, DeleteObjectsCommand, GetObjectCommand,
  GetObjectTaggingCommand, HeadBucketCommand, HeadObjectCommand, ListObjectVersionsCommand, NoSuchKey, NotFound, paginateListObjectsV2,
  PutBucketVersioningCommand, PutObjectCommand, S3Client, S3ServiceException,
} from "@aws-sdk/client-s3";
import { Upload } from "@aws-sdk/lib-storage";
import { getSignedUrl } from "@aws-sdk/s3-request-presigner";
import { content, credentials, endpoint, md5, MIB, read, region, run, uniqueBucket } from "./checks.mjs";
import { newOperationsAreRefused, tableHasEveryOperation } from "./operations.mjs";

const Bucket = uniqueBucket("aws-js");
const s3 = new S3Client({ endpoint: endpoint.href, region, credentials, forcePathStyle: true, maxAttempts: 2 });
const send = (Command, input) => s3.send(new Command({ Bucket, ...input }));
const get = async Key => Buffer.from(await (await send(GetObjectCommand, { Key })).Body.transformToByteArray());
const refusedWith = (code, promise) => assert.rejects(promise, fault => fault instanceof S3ServiceException && fault.name === code);

async function makeBucket() {
  await send(CreateBucketCommand);
  await send(HeadBucketCommand);
}

async function everyChecksum() {
  const body = content(70_000, 1);
  for (const ChecksumAlgorithm of ["CRC32", "CRC32C", "CRC64NVME", "SHA1", "SHA256"]) {
    const Key = `sum-${ChecksumAlgorithm}`;
    const put = await send(PutObjectCommand, { Key, Body: body, ChecksumAlgorithm });
    // The SDK compares what it reads with the checksum in the answer.
    const got = await send(GetObjectCommand, { Key, ChecksumMode: "ENABLED" });
    assert.equal(got[`Checksum${ChecksumAlgorithm}`], put[`Checksum${ChecksumAlgorithm}`]);
    assert.ok(put[`Checksum${ChecksumAlgorithm}`], ChecksumAlgorithm);
    assert.ok(body.equals(Buffer.from(await got.Body.transformToByteArray())));
  }
}

// The checksum of a stream is known at its end only: it travels in a trailer behind the body.
async function streamWithTrailer() {
  const body = content(3 * MIB, 2);
  const chunks = Array.from({ length: 48 }, (_, number) => body.subarray(number * 65536, (number + 1) * 65536));
  const put = await send(PutObjectCommand, { Key: "streamed", Body: Readable.from(chunks), ContentLength: body.length });
  assert.equal(put.ETag, `"${md5(body)}"`);
  assert.ok(body.equals(await get("streamed")));
  assert.notEqual((await send(HeadObjectCommand, { Key: "streamed" })).ContentEncoding, "aws-chunked");
}

async function uploadOfUnknownLength() {
  const body = content(17 * MIB + 5, 3);
  const chunks = Array.from({ length: 18 }, (_, number) => body.subarray(number * MIB, (number + 1) * MIB));
  const done = await new Upload({
    client: s3,
    partSize: 5 * MIB,
    params: { Bucket, Key: "parts", Body: Readable.from(chunks), ContentType: "x/parts", Metadata: { made: "in parts" } },
  }).done();
  assert.match(done.ETag, /^"[0-9a-f]{32}-4"$/);
  const got = await send(GetObjectCommand, { Key: "parts" });
  assert.deepEqual([got.ContentType, got.Metadata], ["x/parts", { made: "in parts" }]);
  assert.ok(body.equals(await read(got.Body)));
  const range = await send(GetObjectCommand, { Key: "parts", Range: `bytes=${5 * MIB - 2}-${5 * MIB + 1}` });
  assert.ok(body.subarray(5 * MIB - 2, 5 * MIB + 2).equals(await read(range.Body)));
}

// Such a URL carries the checksum of an empty body, whatever is sent to it later.
async function presigned() {
  const Key = "signed/a b+c&ü";
  const body = content(1000, 4);
  const sent = await fetch(await getSignedUrl(s3, new PutObjectCommand({ Bucket, Key })), { method: "PUT", body });
  assert.equal(sent.status, 200, await sent.text());
  const got = await fetch(await getSignedUrl(s3, new GetObjectCommand({ Bucket, Key })));
  assert.ok(body.equals(Buffer.from(await got.arrayBuffer())));
}

async function conditions() {
  const { ETag } = await send(PutObjectCommand, { Key: "once", Body: "1", IfNoneMatch: "*" });
  await refusedWith("PreconditionFailed", send(PutObjectCommand, { Key: "once", Body: "2", IfNoneMatch: "*" }));
  await send(PutObjectCommand, { Key: "once", Body: "3", IfMatch: ETag });
  await refusedWith("PreconditionFailed", send(PutObjectCommand, { Key: "once", Body: "4", IfMatch: ETag }));
  assert.equal((await get("once")).toString(), "3");
}

async function listAndCopy() {
  for (const Key of ["list/a/1", "list/a/2", "list/b c+d", "list/ä"]) {
    await send(CopyObjectCommand, { Key, CopySource: `${Bucket}/${encodeURIComponent("signed/a b+c&ü")}` });
  }

  const names = [];
  for await (const page of paginateListObjectsV2({ client: s3, pageSize: 2 }, { Bucket, Prefix: "list/", Delimiter: "/" })) {
    names.push(...(page.CommonPrefixes ?? []).map(item => item.Prefix), ...(page.Contents ?? []).map(item => item.Key));
  }

  assert.deepEqual(names, ["list/a/", "list/b c+d", "list/ä"]);
}

async function errors() {
  await assert.rejects(send(GetObjectCommand, { Key: "absent" }), fault => fault instanceof NoSuchKey && Boolean(fault.$metadata.requestId));
  await assert.rejects(send(HeadObjectCommand, { Key: "absent" }), NotFound);
  await refusedWith("NoSuchBucket", send(GetObjectCommand, { Bucket: `${Bucket}-not`, Key: "x" }));
  await refusedWith("BucketNotEmpty", send(DeleteBucketCommand));
}

async function removeAll() {
  const Objects = [];
  for await (const page of paginateListObjectsV2({ client: s3 }, { Bucket })) {
    Objects.push(...page.Contents.map(item => ({ Key: item.Key })));
  }

  const answer = await send(DeleteObjectsCommand, { Delete: { Objects } });
  assert.deepEqual([answer.Deleted.length, answer.Errors], [Objects.length, undefined]);
  await send(DeleteBucketCommand);
}

async function versionsAndTags() {
  const own = { Bucket: `${Bucket}-v` };
  await send(CreateBucketCommand, own);
  try {
    await send(PutBucketVersioningCommand, { ...own, VersioningConfiguration: { Status: "Enabled" } });
    const { VersionId } = await send(PutObjectCommand, { ...own, Key: "k", Body: "old", Tagging: "age=old" });
    await send(PutObjectCommand, { ...own, Key: "k", Body: "new" });
    const which = { ...own, Key: "k", VersionId };
    assert.equal(await (await send(GetObjectCommand, which)).Body.transformToString(), "old");
    assert.deepEqual((await send(GetObjectTaggingCommand, which)).TagSet, [{ Key: "age", Value: "old" }]);
  } finally {
    const { Versions = [] } = await send(ListObjectVersionsCommand, own);
    for (const { Key, VersionId } of Versions) {
      await send(DeleteObjectCommand, { ...own, Key, VersionId });
    }

    await send(DeleteBucketCommand, own);
  }
}

await run([
  ["make a bucket", makeBucket],
  ["the table has every operation of the SDK", tableHasEveryOperation],
  ["a newer operation gets no other one's answer", () => newOperationsAreRefused(s3, Bucket)],
  ["every checksum algorithm, verified on the way back", everyChecksum],
  ["a stream with its checksum in a trailer", streamWithTrailer],
  ["upload of unknown length in parts", uploadOfUnknownLength],
  ["presigned PUT and GET", presigned],
  ["conditional writes", conditions],
  ["copy, and list in pages", listAndCopy],
  ["errors have their classes", errors],
  ["delete many, then the bucket", removeAll],
  ["versions and tags", versionsAndTags],
]);
