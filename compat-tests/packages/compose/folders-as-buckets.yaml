# The entry point and an init service make the buckets as folders.
services:
  store:
    image: ambry:VERSION-minio
    entrypoint: sh
    command: -c 'mkdir -p /data/events /data/traces && /opt/bin/minio server --address ":9000" /data'
    volumes: ["store:/data"]
    healthcheck:
      test: [CMD, curl, -f, "http://localhost:9000/minio/health/live"]
    environment:
      MINIO_ROOT_USER: admin
      MINIO_ROOT_PASSWORD: the-root-password
  init:
    image: ambry:VERSION-minio
    volumes: ["store:/data"]
    entrypoint: [sh, -ec, "mc alias set s3 http://store:9000 admin the-root-password; cd /data; mc mb -p later"]
x-expect:
  folder: volumes/store
  applications:
    - {keys: [admin, the-root-password], bucket: events}
    - {keys: [admin, the-root-password], bucket: traces, region: auto}
    - {keys: [admin, the-root-password], bucket: later}
