"""The selfish miner. README.md has the task; this one is still honest."""
import json
import sys


def decide(event: dict) -> str:
    """Return "keep", "publish" or "give-up"."""
    return "publish" if event["found"] == "you" else "give-up"


for line in sys.stdin:
    print(json.dumps({"action": decide(json.loads(line))}), flush=True)
