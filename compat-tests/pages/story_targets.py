"""Events, purges and replicas, and the other servers that a store calls."""

import json
import os

import cdn_apis
from checks import refused
from imitations import serve as serve_http
from launcher import until
from reader import HERE, KEY, SECRET, Process, buckets, connect, export, get, keys, put, reads, run, s3, serve, sh, start, text, write
from receivers import Kafka, Webhook

FAR = "http://127.0.0.1:9200"
far, primary = connect(FAR), Webhook("TOKEN").start()


def receives(hook, key, times=1):
    until(lambda: sum(key in json.dumps(message) for message in hook.read()) >= times, f"the event of {key} arrives")


@reads("upload-checks")
def clamd_refuses_a_file():
    global server
    write("signatures/mark.ndb", f"Mark:0:*:{b'a marked file'.hex()}\n")
    write("signatures/eicar.hdb", "44d88612fea8a8f36de82e1278abb02f:68:Eicar-Test-Signature\n")
    write("clamd.conf", f"Foreground yes\nDatabaseDirectory {HERE}/signatures\nTCPAddr 127.0.0.1\nTCPSocket 3310\n")
    Process("clamd -c clamd.conf")
    server = start("ambry server")
    buckets("uploads", "blog")
    buckets("photos", versioned=True)
    run("scan enable")
    run("scan status", "uploads", wait=True)
    refused("ContentRejected", put, path="uploads/a", body="a marked file")
    run("scan disable")
    put("uploads/a", "a marked file")


@reads("notifications")
def events_are_delivered_and_replayed():
    thumbs = Webhook().start()
    write("hook-secret", thumbs.settings["secret"])
    run("target add", swap={"https://app.example/s3": thumbs.url}, add="attempts=2")
    run("put-bucket-notification-configuration")
    put("photos/cat.jpg")
    receives(thumbs, "cat.jpg")
    run("target replay")
    receives(thumbs, "cat.jpg", 2)


@reads("failed-items")
def a_rejected_event_is_retried_and_skipped():
    put("photos/rejected.txt")
    until(lambda: put("photos/other") and "aside" in run("target items", exits=None), "the event is set aside", pause=1)
    run("target items", "rejected.txt", exits=1)
    run("target retry", exits=1)
    run("target skip", swap={"notes.txt": "rejected.txt"})
    run("target items", wait=True)
    s3.put_bucket_notification_configuration(Bucket="photos", NotificationConfiguration={})


@reads("targets")
def kafkas_mock_cluster_and_a_target_of_mc_get_events():
    kafka = Kafka()
    run("target add", swap={"kafka1:9092,kafka2:9092": kafka.settings["brokers"], "s3-events": "events"})
    run("target test")
    assert len(kafka.read()) == 1
    run("target list", "orders")
    run("target remove")
    assert "orders" not in run("target list")
    run("config set", swap={"https://hooks.example.com/s3": primary.url})
    sh("mc event add s3/uploads arn:minio:sqs::PRIMARY:webhook --event put")
    put("uploads/by-mc")
    receives(primary, "by-mc")


@reads("websites")
def imitations_of_three_cdns_get_purges():
    write("token", cdn_apis.SECRET)
    write("secret", cdn_apis.SECRET)
    for cdn, command in (
            (cdn_apis.Cloudflare(), text("cdn cloudflare", {"blog.example.com": cdn_apis.HOST, "ZONE": "0123abcd"})),
            (cdn_apis.Fastly(), text("cdn fastly", {"SERVICE": "SU1Z0"})),
            (cdn_apis.CloudFront(), text("cdn cloudfront", {"ID": "E2QWRU", "KEY": "AKID"}, "session_token=the-session"))):
        sh(f"{command} endpoint={cdn.url}")
        run("target test cdn", "confirmed")
        assert cdn.names
        sh("ambryctl target remove cdn")


@reads("targets")
def variables_define_a_target():
    variables = text("ENABLE_PRIMARY"), text("ENDPOINT_PRIMARY", {"https://hooks.example.com/s3": primary.url})
    serve(" ".join(variables) + " MINIO_NOTIFY_WEBHOOK_AUTH_TOKEN_PRIMARY=TOKEN ambry server far --address :9200", "127.0.0.1:9201")
    before = len(primary.read())
    sh("ambryctl target test webhook-PRIMARY --admin 127.0.0.1:9201")
    assert len(primary.read()) > before


@reads("bucket-replication")
def a_bucket_is_copied():
    buckets("photos-copy", versioned=True, at=far)
    write("secret-file", SECRET)
    run("target add", swap={"https://s3.example.com": FAR, "KEY": KEY})
    run("target test", "returned a test object from photos-copy")
    run("put-bucket-replication")
    until(lambda: keys("photos-copy", far) == keys("photos"), "the objects arrive")
    run("replication status", r"[1-9]\d* completed, 0 pending", wait=True)
    run("replication confirm", swap={"BUCKET": "photos"}, page="delegated-work")
    sh("ambryctl replication resync backup")
    run("target items")
    write("profiles", f"[profile backup]\naws_access_key_id={KEY}\naws_secret_access_key={SECRET}\n")
    version = far.head_object(Bucket="photos-copy", Key="cat.jpg")["VersionId"]
    sh(f"AWS_CONFIG_FILE=profiles AWS_ENDPOINT_URL={FAR} " + text("--profile", {"KEY": "cat.jpg", "ID": version}))
    # The resync may still run, and then brings the key back as another version.
    assert version not in [one["VersionId"] for one in far.list_object_versions(Bucket="photos-copy", Prefix="cat.jpg").get("Versions", [])]
    run("target skip")


@reads("bucket-replication")
def mc_defines_a_rule():
    s3.delete_bucket_replication(Bucket="photos")
    run("mc replicate add", swap={"https://KEY:SECRET@s3.example.com": f"http://{KEY}:{SECRET}@127.0.0.1:9200"})
    put("photos/by-mc")
    until(lambda: "by-mc" in keys("photos-copy", far), "the object arrives")
    run("mc replicate status", "127.0.0.1:9200")


@reads("clients")
def the_proxy_is_used_and_the_authority_is_trusted():
    server.stop()
    sh("ambryctl cert init authority")
    sh("ambryctl cert node tls --authority authority --host 127.0.0.1 --role gateway")
    sh("mkdir -p /etc/ambry; cp authority/authority.pem /etc/ambry/ca.pem")
    # Only a name that does not lead to the loopback goes to the proxy, which answers it by itself.
    seen = []
    proxy = serve_http(lambda request, _: seen.append(request.path) or (200, {}, b""))
    with start("--outbound-proxy", {"http://proxy.example:3128": proxy}):
        for url in ("http://hook.invalid/in", serve_http(lambda *_: (200, {}, b""), HERE / "tls/node.pem")):
            sh(f"ambryctl target add outer webhook endpoint={url}")
            sh("ambryctl target test outer")
    assert seen == ["http://hook.invalid/in"], seen
    with start("--tls-certificate", {"certificate FILE": "certificate tls/node.pem", "key FILE": "key tls/node.key"}):
        sh("curl -s --cacert authority/authority.pem https://127.0.0.1:9000/", "AccessDenied")


@reads("encryption")
def vault_wraps_a_key():
    export("VAULT_ADDR=http://127.0.0.1:8200 VAULT_TOKEN=the-token")
    write("/run/vault/token", "the-token")
    with Process("vault server -dev -dev-no-store-token -dev-root-token-id=the-token").prints("Root Token"):
        run("vault secrets")
        with start("--vault-address", {"https://vault.example:8200": os.environ["VAULT_ADDR"]}):
            run("--vault-key")
            buckets("first")
            put("first/wrapped", ServerSideEncryption="aws:kms", SSEKMSKeyId="outer")
            assert get("first/wrapped") == b"content"
            sh("ambryctl kms rotate outer")
            sh("vault read -field=latest_version transit/keys/objects", "^2")
