# The health check opens a connection through bash.
services:
  store:
    image: ambry:VERSION-minio
    command: server /data --console-address ":9001"
    volumes: ["./store:/data"]
    healthcheck:
      test: [CMD-SHELL, "timeout 5s bash -c ':> /dev/tcp/127.0.0.1/9000' || exit 1"]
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
        mc ready s3
        mc mb -p s3/files
x-expect:
  folder: volumes/store
  applications:
    - {keys: [admin, the-root-password], bucket: files}
