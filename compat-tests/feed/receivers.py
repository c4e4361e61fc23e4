"""
The servers that receive events. Each has `start`, `stop`, `kind`, the `settings` of its target, and `read`, which returns
all messages so far. They keep their messages over a stop.
"""

import atexit
import base64
import contextlib
import ctypes
import getpass
import hmac
import json
import os
import shutil
import signal
import socket
import subprocess
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from launcher import QUIET
from ports import hold_port
from processes import Server, run


def parse_lines(text):
    return [json.loads(line) for line in text.splitlines() if line]


class Webhook:
    """Answers 401 to a wrong signature, and 400 to the events of keys that contain "rejected"."""

    kind = "webhook"
    SECRET = bytes(range(24))

    def __init__(self, token=None):
        """With a token it expects that instead of a signature."""
        self._port, self._token, self._server = hold_port(), token, None
        self._messages, self.unauthorized = [], 0
        self.url = f"http://127.0.0.1:{self._port}/events"
        self.settings = {"endpoint": self.url, "secret": f"whsec_{base64.b64encode(self.SECRET).decode()}"}

    def start(self):
        receive = self._receive

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self):
                self.send_response(receive(self.headers, self.rfile.read(int(self.headers["content-length"]))))
                self.send_header("content-length", "0")
                self.send_header("connection", "close")
                self.end_headers()

            def log_message(self, *_):
                pass

        class Listener(ThreadingHTTPServer):
            request_queue_size = 128

        self._server = Listener(("127.0.0.1", self._port), Handler)
        threading.Thread(target=self._server.serve_forever, daemon=True).start()
        return self

    def stop(self):
        self._server.shutdown()
        self._server.server_close()

    def read(self):
        return list(self._messages)

    def _receive(self, headers, body):
        if not self._is_authorized(headers, body):
            self.unauthorized += 1
            return 401
        if b"rejected" in body:
            return 400
        self._messages.append(json.loads(body))
        return 200

    def _is_authorized(self, headers, body):
        if self._token:
            return headers["authorization"] == f"Bearer {self._token}"
        sent = headers.get("webhook-timestamp", "0")
        digest = hmac.digest(self.SECRET, f"{headers['webhook-id']}.{sent}.".encode() + body, "sha256")
        return f"v1,{base64.b64encode(digest).decode()}" in headers.get("webhook-signature", "").split() and (
            abs(time.time() - int(sent)) < 60)


class Kafka:
    """librdkafka's mock cluster, which speaks Kafka's protocol. It keeps 5 MiB in each partition."""

    kind = "kafka"

    def __init__(self):
        self._library = library = ctypes.CDLL("librdkafka.so.1")
        library.rd_kafka_conf_new.restype = library.rd_kafka_new.restype = library.rd_kafka_mock_cluster_new.restype = ctypes.c_void_p
        library.rd_kafka_mock_cluster_bootstraps.restype = ctypes.c_char_p
        options, error = ctypes.c_void_p(library.rd_kafka_conf_new()), ctypes.create_string_buffer(256)
        library.rd_kafka_conf_set(options, b"log_level", b"3", error, ctypes.c_size_t(256))
        handle = ctypes.c_void_p(library.rd_kafka_new(0, options, error, ctypes.c_size_t(256)))
        self._cluster = ctypes.c_void_p(library.rd_kafka_mock_cluster_new(handle, 1))
        assert library.rd_kafka_mock_topic_create(self._cluster, b"events", 16, 1) == 0
        self.settings = {"brokers": library.rd_kafka_mock_cluster_bootstraps(self._cluster).decode(), "topic": "events"}

    def start(self):
        assert self._library.rd_kafka_mock_broker_set_up(self._cluster, 1) == 0
        return self

    def stop(self):
        assert self._library.rd_kafka_mock_broker_set_down(self._cluster, 1) == 0

    def read(self):
        return parse_lines(run("kcat", "-C", "-b", self.settings["brokers"], "-t", "events", "-o", "beginning", "-e", "-q",
                               "-X", "fetch.wait.max.ms=10"))


class Broker(Server):
    """Runs in a process group of its own, because some servers have several processes."""

    has_group, pause, stop_signal = True, 0.3, signal.SIGTERM

    def __init__(self):
        super().__init__(self.kind)
        self.address, self.directory, self._is_prepared = f"127.0.0.1:{self.port}", self.folder, False

    def start(self):
        super().start()
        if not self._is_prepared:
            self.prepare()
            self._is_prepared = True
        return self

    def prepare(self):
        pass

    def is_ready(self):
        socket.create_connection(("127.0.0.1", self.port)).close()
        return True

    def stop(self):
        super().stop(self.stop_signal)
        self.kill()


def start_helper(*command, output=subprocess.DEVNULL):
    process = subprocess.Popen(command, env=QUIET, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.DEVNULL)
    atexit.register(process.kill)
    return process


class Rabbit(Broker):
    kind = "amqp"

    def __init__(self):
        super().__init__()
        self._messages, mapper = [], str(hold_port())
        # Erlang would start a port mapper that outlives the server.
        start_helper("epmd", "-address", "127.0.0.1", "-port", mapper)
        (self.folder / "rabbitmq.conf").write_text(f"listeners.tcp.1 = {self.address}\ndistribution.listener.interface = 127.0.0.1\n")
        # The script on the path is a wrapper that changes the user.
        self.command = [Path(shutil.which("rabbitmq-server")).resolve().with_name("rabbitmq-server")]
        self.variables = {
            "HOME": str(self.folder), "LANG": "C.UTF-8", "ERL_EPMD_ADDRESS": "127.0.0.1", "ERL_EPMD_PORT": mapper,
            "RABBITMQ_NODENAME": "events@localhost", "RABBITMQ_DIST_PORT": str(hold_port()),
            "RABBITMQ_CONFIG_FILE": f"{self.folder}/rabbitmq.conf", "RABBITMQ_MNESIA_BASE": f"{self.folder}/data",
            "RABBITMQ_LOG_BASE": f"{self.folder}/log", "RABBITMQ_ENABLED_PLUGINS_FILE": f"{self.folder}/plugins",
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": "+S 1 +sbwt none +sbwtdcpu none +sbwtdio none"}
        self.settings = {"url": f"amqp://guest:guest@{self.address}", "exchange": "events", "exchange_type": "direct",
                         "routing_key": "bucket", "durable": "on"}

    def connect(self):
        import pika  # The short form runs without it.

        return pika.BlockingConnection(pika.URLParameters(self.settings["url"]))

    def prepare(self):
        with self.connect() as connection:
            channel = connection.channel()
            channel.exchange_declare("events", "direct", durable=True)
            channel.queue_declare("events", durable=True)
            channel.queue_bind("events", "events", "bucket")

    def read(self):
        with self.connect() as connection:
            channel = connection.channel()
            while body := channel.basic_get("events", auto_ack=True)[2]:
                self._messages.append(json.loads(body))
        return list(self._messages)


class Nats(Broker):
    kind = "nats"
    stop_signal = signal.SIGINT

    def __init__(self):
        super().__init__()
        self._messages = []
        self.command = ["nats-server", "--addr", "127.0.0.1", "--port", str(self.port), "--jetstream", "--store_dir", self.folder]
        self.settings = {"address": self.address, "subject": "events", "jetstream": "on"}

    @contextlib.contextmanager
    def connect(self):
        """Yields a function that sends a request and returns the reply."""
        def request(subject, document):
            body = json.dumps(document)
            connection.sendall(f"PUB {subject} replies {len(body)}\r\n{body}\r\n".encode())
            while not (line := lines.readline()).startswith(b"MSG"):
                assert line and not line.startswith(b"-ERR"), line
                if line.startswith(b"PING"):
                    connection.sendall(b"PONG\r\n")
            return json.loads(lines.read(int(line.split()[-1]) + 2))

        with socket.create_connection(("127.0.0.1", self.port), timeout=30) as connection, connection.makefile("rb") as lines:
            connection.sendall(b'CONNECT {"verbose":false}\r\nSUB replies 1\r\n')
            yield request

    def prepare(self):
        with self.connect() as request:
            reply = request("$JS.API.STREAM.CREATE.events", {"name": "events", "subjects": ["events"], "storage": "file"})
            assert "error" not in reply, reply

    def read(self):
        with self.connect() as request:
            while message := request("$JS.API.STREAM.MSG.GET.events", {"seq": len(self._messages) + 1}).get("message"):
                self._messages.append(json.loads(base64.b64decode(message["data"])))
        return list(self._messages)


class Mosquitto(Broker):
    kind = "mqtt"

    def __init__(self):
        super().__init__()
        self._received = self.folder / "received"
        (self.folder / "mosquitto.conf").write_text(
            f"listener {self.port} 127.0.0.1\nallow_anonymous true\nuser {getpass.getuser()}\n"
            f"persistence true\npersistence_location {self.folder}/\nmax_queued_messages 0\n")
        self.command = ["mosquitto", "-c", self.folder / "mosquitto.conf"]
        self.settings = {"broker": f"tcp://{self.address}", "topic": "events", "qos": 1}

    def prepare(self):
        """The broker keeps the subscriber's session and messages until the subscriber has reconnected."""
        subscribe = ["mosquitto_sub", "-h", "127.0.0.1", "-p", str(self.port), "-t", "events", "-q", "1", "-c", "-i", "suite"]
        run(*subscribe, "-E")
        with self._received.open("w") as output:
            start_helper(*subscribe, output=output)

    def read(self):
        return parse_lines(self._received.read_text().rpartition("\n")[0])


class Redis(Broker):
    kind = "redis"

    def __init__(self):
        super().__init__()
        self.command = ["redis-server", "--bind", "127.0.0.1", "--port", str(self.port), "--dir", self.folder, "--appendonly", "yes"]
        self.settings = {"address": self.address, "key": "events", "format": "access"}
        self.namespace_settings = self.settings | {"key": "objects", "format": "namespace"}

    def ask(self, *words):
        return run("redis-cli", "-h", "127.0.0.1", "-p", str(self.port), "--raw", *words)

    def is_ready(self):
        return super().is_ready() and "PONG" in self.ask("PING")

    def read(self):
        return parse_lines(self.ask("LRANGE", "events", "0", "-1"))

    def read_namespace(self):
        lines = self.ask("HGETALL", "objects").splitlines()
        return {key: json.loads(value) for key, value in zip(lines[::2], lines[1::2], strict=False)}


class Postgres(Broker):
    kind = "postgresql"
    # SIGTERM would wait for the clients.
    stop_signal = signal.SIGINT

    def __init__(self):
        super().__init__()
        # PostgreSQL refuses to run as root. In a user namespace it has another id, and can still enter root's folders.
        unprivileged = ["unshare", "--map-user=65534", "--map-group=65534"] if os.geteuid() == 0 else []
        self._programs = Path(shutil.which("initdb")).resolve().parent
        subprocess.run([*unprivileged, self._programs / "initdb", "-D", "data", "-U", "suite", "-A", "trust", "-E", "UTF8", "--no-sync"],
                       env=QUIET, cwd=self.folder, stdout=subprocess.DEVNULL, check=True)
        self.command = [*unprivileged, self._programs / "postgres", "-D", "data", "-h", "127.0.0.1", "-p", str(self.port), "-k", ""]
        self._connection = f"host=127.0.0.1 port={self.port} user=suite dbname=postgres sslmode=disable"
        self.settings = {"connection_string": self._connection, "table": "events", "format": "access"}
        self.namespace_settings = self.settings | {"table": "objects", "format": "namespace"}

    def ask(self, statement):
        return run(self._programs / "psql", "-XAtc", statement, self._connection)

    def is_ready(self):
        return subprocess.run([self._programs / "pg_isready", "-q", "-d", self._connection], env=QUIET).returncode == 0

    def prepare(self):
        """MinIO's columns, and one for the order of arrival. Ambry creates the table of the other format."""
        self.ask("create table events (event_time timestamptz not null, event_data jsonb, arrival bigserial)")

    def read(self):
        return parse_lines(self.ask("select event_data from events order by arrival"))

    def read_namespace(self):
        return dict(parse_lines(self.ask("select jsonb_build_array(key, value) from objects")))

    def kill(self):
        # Its children have process groups of their own, and only this signal removes its shared memory.
        if self.is_alive():
            Server.stop(self, signal.SIGQUIT)
        super().kill()
