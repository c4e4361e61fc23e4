# A table catalog asks for temporary keys without a role.
services:
  store:
    image: ambry:VERSION-minio
    command: server /data --console-address ":9001"
    volumes: ["./store:/data"]
    environment:
      MINIO_ROOT_USER: admin
      MINIO_ROOT_PASSWORD: the-root-password
  init:
    image: ambry:VERSION-minio
    depends_on: [store]
    entrypoint:
      - /bin/sh
      - -ec
      - |
        mc alias set s3 http://store:9000 admin the-root-password
        mc mb s3/warehouse
        mc ls s3
x-expect:
  folder: volumes/store
  applications:
    - {keys: [admin, the-root-password], bucket: warehouse, assumesRole: true, region: us-west-2}
