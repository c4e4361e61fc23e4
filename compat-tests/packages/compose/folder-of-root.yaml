# Docker creates the folder for root. The port is not the default, and the image's own health check must find it.
services:
  store:
    image: ambry:VERSION-minio
    command: server /data --address :19000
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
        until /usr/bin/mc config host add s3 http://store:19000 admin the-root-password; do sleep 1; done
        mc rm -r --force s3/lake || true
        mc mb s3/lake
        mc policy set public s3/lake
x-expect:
  folder: volumes/store
  port: 19000
  applications:
    - {keys: [admin, the-root-password], bucket: lake, isPublic: true}
