// Compares the table of operations, as docs/s3-compatibility.md shows it, with the model of the SDK.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as sdk from "@aws-sdk/client-s3";

const page = readFileSync(new URL("../../docs/s3-compatibility.md", import.meta.url), "utf8");
const rows = new Map([...page.matchAll(/^\| (\w+) \| `([A-Z]+) ([^` ]+)[^`]*` \|/gm)].map(([, name, ...route]) => [name, route]));
const wordsOf = path => [...new URLSearchParams(path.split("?")[1]).keys()].filter(word => word !== "x-id");

export function tableHasEveryOperation() {
  const names = Object.keys(sdk).flatMap(name => name.match(/^(\w+)Command$/)?.[1] ?? []);
  assert.ok(names.length > 100, `the SDK has only ${names.length} operations`);
  const differing = names.filter(name => {
    const [method, path] = sdk[`${name}$`][3].http;
    const [ourMethod, ourPath] = rows.get(name) ?? [];
    return method !== ourMethod || path.includes("{Key+}") !== ourPath.includes("{key}")
      || wordsOf(path).some(word => !wordsOf(ourPath).includes(word));
  });
  assert.deepEqual(differing, []);
}

export async function newOperationsAreRefused(s3, Bucket) {
  const object = { Bucket, Key: "in-parts" };
  const { UploadId } = await s3.send(new sdk.CreateMultipartUploadCommand(object));
  const ofTomorrow = command => {
    command.middlewareStack.add(next => call => {
      call.request.query["of-tomorrow"] = "";
      delete call.request.query["x-id"];
      return next(call);
    }, { step: "build" });
    return command;
  };
  const DefaultRetention = { Mode: "GOVERNANCE", Days: 1, DefaultEventHold: { Days: 1 } };
  const commands = [
    new sdk.GetPartCommand({ ...object, UploadId, PartNumber: 1 }),
    new sdk.GetBucketDefaultStorageClassCommand({ Bucket }),
    new sdk.PutObjectRetentionCommand({ ...object, Retention: { Mode: "GOVERNANCE", EventHoldDuration: { Days: 1 } } }),
    new sdk.PutObjectLockConfigurationCommand({ Bucket, ObjectLockConfiguration: { ObjectLockEnabled: "Enabled", Rule: { DefaultRetention } } }),
    ...[sdk.GetObjectCommand, sdk.ListObjectsCommand, sdk.ListPartsCommand].map(Command => ofTomorrow(new Command({ ...object, UploadId }))),
  ];
  for (const command of commands) {
    await assert.rejects(s3.send(command), { name: "NotImplemented" }, command.constructor.name);
  }

  await s3.send(new sdk.AbortMultipartUploadCommand({ ...object, UploadId }));
}
