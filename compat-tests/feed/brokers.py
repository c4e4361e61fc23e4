"""Real brokers through restarts, with few rights, and behind TLS. Kafka is librdkafka's mock cluster."""

import base64
import binascii
import socket
from pathlib import Path

from checks import check
from client import in_parallel
from launcher import until
from outside import CLIENT_FILES, INTERMEDIATE, ROOT, SERVER, STRANGER, isolated_check, notify, store, try_target
from ports import hold_port
from processes import run
from receivers import Kafka, Mosquitto, Nats, Postgres, Rabbit, Redis, start_helper
from store import Store

rabbit, nats, mosquitto, redis, postgres = brokers = [kind() for kind in (Rabbit, Nats, Mosquitto, Redis, Postgres)]
postgres.command += ["-c", "ssl=on", "-c", f"ssl_cert_file={SERVER}", "-c", f"ssl_key_file={SERVER.with_suffix('.key')}",
                     "-c", f"ssl_ca_file={ROOT}", "-c", "log_statement=all"]
(postgres.folder / "data/pg_hba.conf").write_text(
    "hostssl all client all cert\nhostssl all bound all scram-sha-256\nhost all all all trust\n")
in_parallel(lambda broker: broker.start(), brokers)


def tried(kind, settings, passes=True):
    store.add_target(kind, kind, **settings)
    return try_target(kind, passes=passes)


def behind_tls(address):
    """Returns an address that demands a client certificate, and knows only the root."""
    port = hold_port()
    start_helper("socat", f"OPENSSL-LISTEN:{port},bind=127.0.0.1,reuseaddr,fork,cert={SERVER},key={SERVER.with_suffix('.key')},"
                 f"cafile={ROOT}", f"TCP:{address}")
    until(lambda: socket.socket().connect_ex(("127.0.0.1", port)) == 0, "socat listens")
    return f"127.0.0.1:{port}"


def write(bucket, count, server=store):
    for number in range(count):
        server.s3.send("PUT", bucket, f"{number}").expect()


@check
def amqp_without_a_queue_fails_its_test():
    assert "no queue" in tried("amqp", {"url": rabbit.settings["url"], "exchange": "own", "routing_key": "k"}, passes=False)


@check
def amqp_with_its_defaults_loses_nothing_to_a_restart():
    with rabbit.connect() as connection:
        connection.channel().queue_bind("events", "own", "k")
    notify(store, "restart", "amqp", "amqp")
    rabbit.stop()
    write("restart", 20)
    rabbit.start()
    until(lambda: not store.backlogs()["amqp"][0], "the backlog is gone")
    assert len({message["Key"] for message in rabbit.read()}) == 20
    # Only RabbitMQ's older metadata store drops a transient exchange at a restart.
    with rabbit.connect() as connection:
        connection.channel().exchange_declare("own", "direct", durable=True)


@check
def amqp_events_wait_for_a_lost_binding():
    with rabbit.connect() as connection:
        connection.channel().exchange_delete("own")
    before = len(rabbit.read())
    write("restart", 20)
    until(lambda: "no queue" in (store.backlogs()["amqp"][1] or ""), "the fault is shown", 20)
    with rabbit.connect() as connection:
        connection.channel().queue_bind("events", "own", "k")
    until(lambda: len({message["Key"] for message in rabbit.read()[before:]}) == 20, "all events arrive", pause=0.5)


@check
def amqp_uses_a_transient_exchange_that_exists():
    with rabbit.connect() as connection:
        connection.channel().exchange_declare("transient", "direct")
        connection.channel().queue_bind("events", "transient", "k")
    tried("amqp", {"url": rabbit.settings["url"], "exchange": "transient", "routing_key": "k"})


@check
def amqp_from_variables_logs_the_events_that_reach_no_queue():
    other = Store(name="variables")
    other.variables |= {"MINIO_NOTIFY_AMQP_ENABLE_A": "on", "MINIO_NOTIFY_AMQP_URL_A": rabbit.settings["url"],
                        "MINIO_NOTIFY_AMQP_EXCHANGE_A": "unbound"}
    with other:
        notify(other, "dropped", "A", "amqp")
        write("dropped", 3, other)
        until(lambda: not other.backlogs()["amqp-A"][0], "the backlog is gone")
        assert "amqp-A drops events: no queue" in other.log.read_text()


@isolated_check
def a_kafka_broker_without_a_name_does_not_stop_the_others():
    kafka = Kafka()
    tried("kafka", kafka.settings | {"brokers": f"gone.invalid,{kafka.settings['brokers']}"})
    assert len(kafka.read()) == 1


@check
def brokers_are_trusted_by_certs_cas_and_get_the_chain_of_the_client():
    for broker, settings in (
            (rabbit, {"url": f"amqps://guest:guest@{behind_tls(rabbit.address)}"}),
            (mosquitto, {"broker": f"tcps://{behind_tls(mosquitto.address)}"}),
            (redis, {"address": behind_tls(redis.address), "tls": "on"}),
            (nats, {"address": behind_tls(nats.address), "tls_handshake_first": "on"})):
        settings = broker.settings | settings | CLIENT_FILES
        tried(broker.kind, settings)
        tried(broker.kind, settings | {"cert_authority": INTERMEDIATE})
        tried(broker.kind, settings | {"cert_authority": STRANGER}, passes=False)


@check
def a_broker_that_cannot_show_a_delivery_gets_a_warning():
    assert "no subscriber" in tried("mqtt", mosquitto.settings | {"topic": "unheard"})
    assert "jetstream=on" in tried("nats", nats.settings | {"jetstream": "off"})
    tried("nats", nats.settings | {"subject": "unstored"}, passes=False)


@check
def kafka_is_trusted_by_certs_cas_and_gets_the_chain_of_the_client():
    """The mock then names its address without TLS. So only the bootstrap succeeds, which the fault shows."""
    plain = Kafka().settings
    files = {name.replace("_", "_tls_"): path for name, path in CLIENT_FILES.items()}
    assert plain["brokers"] in tried("kafka", plain | files | {"brokers": behind_tls(plain["brokers"]), "tls": "on"}, passes=False)


def restart_nats(configuration):
    (nats.folder / "conf").write_text(configuration)
    nats.stop()
    nats.command += ["-c", "conf"]
    nats.start()


@check
def mqtt_over_websocket_gets_the_chain_of_the_client():
    web = f"127.0.0.1:{hold_port()}"
    restart_nats(f'server_name: one\nmqtt {{ listen: "127.0.0.1:{hold_port()}" }}\nwebsocket {{ listen: "{web}", no_tls: true }}\n')
    assert "before MQTT 5" in tried("mqtt", {"broker": f"wss://{behind_tls(web)}/mqtt", "topic": "web"} | CLIENT_FILES)


@check
def nats_takes_an_nkey_and_an_authority_turns_tls_on():
    def encode(prefix, pem):
        data = prefix + base64.b64decode(pem.splitlines()[1])[-32:]
        return base64.b32encode(data + binascii.crc_hqx(data, 0).to_bytes(2, "little")).decode().rstrip("=")

    run("openssl", "genpkey", "-algorithm", "ed25519", "-out", "nkey.pem")
    seed, user = Path("user.nk").resolve(), encode(b"\xa0", run("openssl", "pkey", "-in", "nkey.pem", "-pubout"))
    seed.write_text(encode(b"\x95\x00", Path("nkey.pem").read_text()) + "\n")
    restart_nats(
        f'authorization {{ users: [{{nkey: {user}}}] }}\n'
        f'tls {{ cert_file: "{SERVER}", key_file: "{SERVER.with_suffix(".key")}", ca_file: "{ROOT}", verify: true, timeout: 20 }}\n')
    settings = nats.settings | CLIENT_FILES | {"cert_authority": ROOT}
    tried("nats", settings | {"nkey_seed": seed})
    tried("nats", settings, passes=False)


@check
def redis_needs_only_the_listed_commands():
    redis.ask("ACL", "SETUSER", "few", "on", ">a-password", "~objects", "+ping", "+type", "+hset", "+hdel")
    tried("redis", redis.namespace_settings | {"user": "few", "password": "a-password"})
    assert redis.ask("EXISTS", "objects").strip() == "0"


@check
def a_redis_user_that_cannot_write_fails_the_test():
    redis.ask("ACL", "SETUSER", "reader", "on", ">a-password", "~*", "+@all", "-hset")
    assert "hset" in tried("redis", redis.namespace_settings | {"user": "reader", "password": "a-password"}, passes=False).lower()


def tried_postgres(more, passes=True, table="objects"):
    return tried("postgresql", {"connection_string": f"{postgres.settings['connection_string']} {more}", "table": table}, passes)


@check
def postgresql_checks_the_authority_that_is_named():
    tried_postgres(f"sslmode=require sslrootcert={STRANGER}", passes=False)
    tried_postgres(f"sslmode=require sslrootcert={ROOT}")
    assert postgres.read_namespace() == {}


@check
def postgresql_takes_channel_binding_certs_cas_and_a_chain():
    postgres.ask("create user bound superuser password 'a-password'; create user client superuser")
    tried_postgres("sslmode=require channel_binding=require user=bound password=a-password")
    tried_postgres(f"sslmode=verify-full user=client sslcert={CLIENT_FILES['client_cert']} sslkey={CLIENT_FILES['client_key']}")


@check
def a_table_without_a_unique_key_fails_the_test():
    postgres.ask("create table loose (key varchar, value jsonb)")
    assert "ON CONFLICT" in tried_postgres("", passes=False, table="loose")


@check
def postgresql_gets_no_named_statement_which_a_pooler_would_mix_up():
    store.add_target("rows", "postgresql", **postgres.settings, max_open_connections=1)
    notify(store, "rows", "rows", "postgresql")
    write("rows", 20)
    until(lambda: len(postgres.read()) >= 20, "the rows arrive")
    log = postgres.log.read_text()
    assert log.count("execute ") == log.count("execute <unnamed>") >= 20
