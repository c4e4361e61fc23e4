"""Runs a command beside an imitated pod, which answers the questions about maintenance with these statuses in turn.

    maintenance.py STATUS,STATUS… TEXT COMMAND…

It fails if the command fails, or ends before the last answer.
"""
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

statuses = [int(status) for status in sys.argv[1].split(",")]


class Pod(BaseHTTPRequestHandler):
    timeout = 1

    def do_GET(self):
        if self.path == "/minio/health/cluster?maintenance=true":
            self.send_response(statuses.pop(0))
        else:
            self.send_response(200 if self.path == "/minio/health/cluster/read" else 404)
        self.end_headers()
        self.wfile.write(f"{sys.argv[2]}\n".encode())


threading.Thread(target=ThreadingHTTPServer(("127.0.0.1", 9000), Pod).serve_forever, daemon=True).start()
sys.exit(subprocess.run(sys.argv[3:]).returncode or len(statuses))
