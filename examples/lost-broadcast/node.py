#!/usr/bin/env python3
"""Broadcast with Maelstrom's protocol: each message is sent to the neighbors once, without retries."""
import json
import sys

name = ""
neighbors = []
messages = set()


def send(to, body):
    print(json.dumps({"src": name, "dest": to, "body": body}), flush=True)


def handle(sender, body):
    """Handles a request and returns the fields of its response."""
    global name, neighbors
    if body["type"] == "init":
        name = body["node_id"]
    elif body["type"] == "topology":
        neighbors = body["topology"][name]
    elif body["type"] == "read":
        return {"messages": list(messages)}
    elif body["type"] == "broadcast" and body["message"] not in messages:
        messages.add(body["message"])
        for neighbor in neighbors:
            # The bug: the message is never acknowledged or retried.
            if neighbor != sender:
                send(neighbor, {"type": "broadcast", "message": body["message"]})
    return {}


for line in sys.stdin:
    message = json.loads(line)
    sender, body = message["src"], message["body"]
    fields = handle(sender, body)
    if "msg_id" in body:
        send(sender, {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **fields})
