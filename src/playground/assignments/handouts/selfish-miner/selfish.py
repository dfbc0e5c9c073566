"""The selfish miner. README.md describes the task; this starter still mines honestly."""
import json
import sys


def decide(event: dict) -> str:
    """Return "keep", "publish" or "give-up"."""
    return "publish" if event["found"] == "you" else "give-up"


for line in sys.stdin:
    print(json.dumps({"action": decide(json.loads(line))}), flush=True)
