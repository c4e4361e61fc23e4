# The init service creates users, policies and a service account, with the present and the older verbs.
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
        mc mb s3/orders s3/media
        mc version enable s3/orders
        mc admin user add s3 shop shopshop
        mc admin policy attach s3 readwrite --user shop
        mc admin user svcacct add --access-key SERVICEKEY --secret-key servicesecret s3 shop
        echo '{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["s3:*"],"Resource":["arn:aws:s3:::media/*"]}]}' >/tmp/media.json
        mc admin policy add s3 media /tmp/media.json
        mc admin user add s3 media mediasecret
        mc admin policy set s3 media user=media
        mc admin user list s3 | grep shop
x-expect:
  folder: volumes/store
  applications:
    - {keys: [shop, shopshop], bucket: orders}
    - {keys: [SERVICEKEY, servicesecret], bucket: orders}
    - {keys: [media, mediasecret], bucket: media}
