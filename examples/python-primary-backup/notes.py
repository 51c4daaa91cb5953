"""Notes over HTTP, on a primary and its backups. GET /name reads a note, PUT /name writes it.

Usage: notes.py READS ADDRESS DIRECTORY ADDRESS...   (this node's address, then all addresses; the first is the primary)

Backups forward writes to the primary, which replicates them asynchronously. Backups serve reads from their local copy, or
forward them too if READS is "primary".
"""

import json
import os
import sys
import threading
import urllib.error
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

reads, own_address, directory, nodes = sys.argv[1], sys.argv[2], sys.argv[3], sys.argv[4:]
host, port = own_address.split(":")
is_primary = nodes[0] == own_address
lock = threading.Lock()
notes = {}  # name -> [version, value]


def persist(name, version, value):
    """Stores a note in the log and then in memory, unless a newer version exists."""
    if version > notes.get(name, [0])[0]:
        log.write(json.dumps([name, version, value]) + "\n")
        log.flush()
        notes[name] = [version, value]


def send(method, address, path, body=None):
    request = urllib.request.Request(f"http://{address}{path}", json.dumps(body).encode(), method=method)
    with urllib.request.urlopen(request, timeout=1) as response:
        return json.load(response)


def replicate(address, name, note):
    try:
        send("PUT", address, f"/copy/{name}", note)
    except OSError as error:
        print(f"{address} did not get {name} = {note}: {error}")


class Node(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        if reads == "primary" and not is_primary:
            self.forward()
        else:
            self.respond(200, notes.get(self.path[1:], [0, None])[1])

    def do_PUT(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        name = self.path.split("/")[-1]
        if self.path.startswith("/copy/"):
            with lock:
                persist(name, *body)
        elif is_primary:
            with lock:
                persist(name, notes.get(name, [0])[0] + 1, body)
                note = notes[name]
            for address in nodes[1:]:
                # The bug: the primary does not wait for the backups.
                threading.Thread(target=replicate, args=(address, name, note)).start()
        else:
            return self.forward(body)
        self.respond(200, None)

    def forward(self, body=None):
        try:
            self.respond(200, send(self.command, nodes[0], self.path, body))
        except OSError as error:
            refused = isinstance(getattr(error, "reason", None), ConnectionRefusedError)
            self.respond(503 if refused else 504, str(error))

    def respond(self, status, value):
        body = json.dumps(value).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_request(self, *_):
        pass


path = os.path.join(directory, "notes")
if os.path.exists(path):
    with open(path) as before:
        # A crash may have truncated the last line.
        for line in before:
            if line.endswith("\n"):
                name, *note = json.loads(line)
                notes[name] = note
log = open(path, "a")
print("primary" if is_primary else "backup", "with", len(notes), "notes")
ThreadingHTTPServer((host, int(port)), Node).serve_forever()
