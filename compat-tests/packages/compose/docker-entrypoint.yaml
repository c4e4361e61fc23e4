# The entry point ends in the script of MinIO's image.
services:
  store:
    image: ambry:VERSION-minio
    entrypoint: [/bin/sh, -c, 'mkdir -p /data/state; /usr/bin/docker-entrypoint.sh "$$0" "$$@"']
    command: [server, --address, "0.0.0.0:9301", --console-address, "0.0.0.0:9400", /data]
    volumes: ["store:/data"]
    environment:
      MINIO_ROOT_USER: admin
      MINIO_ROOT_PASSWORD: the-root-password
x-expect:
  folder: volumes/store
  port: 9301
  applications:
    - {keys: [admin, the-root-password], bucket: state}
