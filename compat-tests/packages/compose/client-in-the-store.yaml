# The store's own container creates the bucket, and lists it as its health check.
services:
  store:
    image: ambry:VERSION-minio
    volumes: ["./store:/data"]
    entrypoint:
      - /bin/sh
      - -ec
      - |
        minio server /data &
        until curl -fs http://localhost:9000/minio/health/live; do sleep 1; done
        mc alias set self http://localhost:9000 "$$MINIO_ROOT_USER" "$$MINIO_ROOT_PASSWORD"
        mc mb self/chat
        wait
    healthcheck:
      test: [CMD, mc, ls, self/chat]
    environment:
      MINIO_ROOT_USER: admin
      MINIO_ROOT_PASSWORD: the-root-password
x-expect:
  folder: volumes/store
  applications:
    - {keys: [admin, the-root-password], bucket: chat}
