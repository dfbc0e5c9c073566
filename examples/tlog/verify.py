"""Checks FILE.tlog-proof without minichain. Needs the `cryptography` package.

python3 verify.py FILE ORIGIN QUORUM VERIFIER-KEY...
"""
import sys
from base64 import b64decode
from datetime import datetime, timezone
from hashlib import sha256
from pathlib import Path

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey


def require(condition: bool, reason: str) -> None:
    if not condition:
        sys.exit(f"refused: {reason}")


def root_of(leaf: bytes, index: int, size: int, path: list[bytes]) -> bytes:
    """Computes the Merkle root from a leaf and its audit path (RFC 6962, section 2.1.1), recursing from the root."""
    require(0 <= index < size and (size > 1) == bool(path), "the path does not match the log size")
    if size == 1:
        return sha256(b"\0" + leaf).digest()
    half = 1 << (size - 1).bit_length() - 1
    if index < half:
        return sha256(b"\1" + root_of(leaf, index, half, path[:-1]) + path[-1]).digest()
    return sha256(b"\1" + path[-1] + root_of(leaf, index - half, size - half, path[:-1])).digest()


file, origin, quorum, *keys = sys.argv[1:]
head, checkpoint, lines = Path(file + ".tlog-proof").read_text("utf-8").split("\n\n")
form, extra, index, *path = (line.split(" ")[-1] for line in head.split("\n"))
log, size, root = checkpoint.split("\n")
entry = b64decode(extra)
require(form == "c2sp.org/tlog-proof@v1" and log == origin, "not a proof for this log")
require(root_of(entry, int(index), int(size), list(map(b64decode, path))) == b64decode(root), "not in the log")
require(entry[0] == 1 and entry[9:42] == b"\x20" + sha256(Path(file).read_bytes()).digest(), "the proof is for another file")

signatures = {name: b64decode(text) for _, name, text in map(str.split, lines.splitlines())}
times: dict[str, int] = {}
for name, key_id, key in (each.split("+", 2) for each in keys):
    signature = signatures.get(name, b"")
    if signature[:4].hex() == key_id:
        times[name] = int.from_bytes(signature[4:12], "big")
        signed = f"cosignature/v1\ntime {times[name]}\n{checkpoint}\n"
        Ed25519PublicKey.from_public_bytes(b64decode(key)[1:]).verify(signature[12:], signed.encode())
require(len(times) >= int(quorum), "too few members have signed")
print(file, "existed by", datetime.fromtimestamp(sorted(times.values())[int(quorum) - 1], timezone.utc))
