"""Mine your name. README.md describes the task; write mine()."""
import json
import os
import sys
from hashlib import sha256
from urllib.error import HTTPError
from urllib.request import ProxyHandler, Request, build_opener

NAME = "Your name"
SERVER, _, CODE = os.environ.get("ROOM", "").partition("/?r=")
if not CODE:
    sys.exit("ROOM must be a link such as http://127.0.0.1:8080/?r=K7QX; marking sets it (see README.md)")
web = build_opener(ProxyHandler({}))  # the room is never behind a proxy


def post(path: str, body: dict) -> dict:
    request = Request(SERVER + path, json.dumps(body).encode(), {"Content-Type": "application/json"})
    try:
        with web.open(request) as response:
            return json.load(response)
    except HTTPError as error:
        sys.exit(f"POST {path}: {error.read().decode()}")


def get_work(guest: str) -> dict:
    with web.open(f"{SERVER}/work/{guest}") as lines:
        for line in lines:
            if line.strip() == b"event: work":
                return json.loads(next(lines)[len("data:"):])
    sys.exit("the room has closed")


def mine(guest: str, work: dict) -> None:
    """Try nonces, and submit each one that meets the target. Return when you need new work."""
    raise NotImplementedError("write mine()")


me = post("/join", {"code": CODE, "name": NAME, "rate": 50_000})["id"]
while True:
    mine(me, get_work(me))
