apiVersion: v2
name: ambry
description: Ambry.S3, an S3-compatible object store, as one server or as a cluster
type: application
# tools/package sets both versions.
version: 0.0.0
appVersion: "0.0.0"
annotations:
  artifacthub.io/license: Apache-2.0
