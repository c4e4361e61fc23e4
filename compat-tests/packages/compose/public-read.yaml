# The application uploads with an ACL, and the init service opens the bucket.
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
        mc mb s3/wiki
        mc anonymous set download s3/wiki
        mc cp /etc/hosts s3/wiki/seed/
x-expect:
  folder: volumes/store
  applications:
    - {keys: [admin, the-root-password], bucket: wiki, upload: {ACL: public-read}, isPublic: true}
