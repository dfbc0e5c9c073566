"""A solution of all stages, with Python's standard library only. It reads signed entries, but checks no signature.

Like the handout, it needs no number above 64 bits.
"""

import hashlib
import io
import json
import struct
import sys

settings = {}
clock = {"now": 0, "next_round": 0}
peers = {}  # the address of each connected peer, by name
heard = {}  # when each peer last sent something
addresses = set()
blocks = {}  # every valid block, by hash
chain = []  # the branch that we follow, by height
holders = {}  # the blocks that contain a transaction, by its id
mempool = {}  # the bytes of the waiting entries, by id
outbox = []
attempts = iter(range(2**62))


class RuleError(Exception):
    pass


def require(condition, code):
    if not condition:
        raise RuleError(code)


def sha256d(data):
    return hashlib.sha256(hashlib.sha256(data).digest()).digest()


def send(peer, **message):
    outbox.append({"peer": peer, **message})


def send_to_all(but, **message):
    for peer in peers:
        if peer != but:
            send(peer, **message)


def raws(items):
    return [bytes.fromhex(item["raw"]) for item in items]


# Peers


def learn(address):
    if address and address not in addresses:
        addresses.add(address)
        if address not in peers.values():
            outbox.append({"dial": address})


def keep_alive():
    for peer in list(peers):
        if clock["now"] - heard[peer] >= 20:
            send(peer, goodbye={"reason": "silent"})
            del peers[peer]
    if clock["now"] >= clock["next_round"]:
        clock["next_round"] = clock["now"] + 5
        send_to_all(None, id=1, ping={"tip": tip()})
        outbox.extend({"dial": address} for address in sorted(addresses - set(peers.values())))


# Blocks


def target_of(bits):
    """Returns 32 bytes, the highest first."""
    size = bits >> 24
    return bytes(32 - size) + (bits & 0xFFFFFF).to_bytes(3, "big") + bytes(size - 3)


def work_of(bits):
    return (2 ** (280 - 8 * (bits >> 24)) - 1) // (bits & 0xFFFFFF)


def take(stream, size):
    data = stream.read(size)
    require(len(data) == size, "bad-blk-encoding")
    return data


def read_varint(stream):
    first = take(stream, 1)[0]
    return int.from_bytes(take(stream, 2), "little") if first == 0xFD else first


def read_transaction(stream):
    start, kind = stream.tell(), take(stream, 1)
    require(kind in (b"\0", b"\1", b"\2"), "bad-txn-kind")
    take(stream, [76, 8, 96][kind[0]])
    for _ in range([0, 2, 1][kind[0]]):  # the fields that start with their length
        take(stream, read_varint(stream))
    return stream.getvalue()[start : stream.tell()]


def merkle_root(row):
    while len(row) > 1:
        if len(row) % 2:
            row = row + row[-1:]
        row = [sha256d(a + b) for a, b in zip(row[::2], row[1::2])]
    return row[0]


class Block:
    def __init__(self, raw):
        stream = io.BytesIO(raw)
        self.raw, self.hash = raw, sha256d(raw[:80])
        _, previous, self.root, self.time, self.bits, _ = struct.unpack("<i32s32sIII", take(stream, 80))
        self.transactions = [read_transaction(stream) for _ in range(read_varint(stream))]
        require(self.transactions, "bad-blk-count")
        require(not stream.read(), "bad-blk-encoding")
        self.ids = [sha256d(transaction) for transaction in self.transactions]
        self.parent = blocks.get(previous)
        self.height = self.parent.height + 1 if self.parent else 0
        self.work = 0


def is_in_chain(block):
    return block.height < len(chain) and chain[block.height] is block


def branch_of(block):
    side = []
    while not is_in_chain(block):
        side.append(block)
        block = block.parent
    return chain[: block.height + 1] + side[::-1]


def is_mined(each, branch):
    return any(branch[block.height : block.height + 1] == [block] for block in holders.get(each, []))


def next_bits(branch):
    interval, bits = settings["retarget_interval"], branch[-1].bits
    if interval == 0 or len(branch) % interval:
        return bits
    intended = interval * settings["target_spacing"]
    actual = max(intended // 4, min(branch[-1].time - branch[-interval].time, intended * 4))
    size, digits = (bits >> 24) - 2, (bits & 0xFFFFFF) * 65536 * actual // intended
    while digits > 0x7FFFFF:
        size, digits = size + 1, digits // 256
    return min(size << 24 | digits, branch[0].bits)


def median_time(branch):
    times = sorted(block.time for block in branch[-11:])
    return times[len(times) // 2]


def check_header(block, branch):
    require(block.bits == next_bits(branch), "bad-diffbits")
    require(block.hash[::-1] <= target_of(block.bits), "high-hash")
    require(block.time > median_time(branch), "time-too-old")
    require(block.time <= clock["now"] + 7200, "time-too-new")


def check_repeats(block, branch):
    require(len(set(block.ids)) == len(block.ids), "bad-txns-duplicate")
    require(not any(is_mined(each, branch) for each in block.ids), "txn-already-in-chain")
    require(block.transactions[0][:5] == struct.pack("<BI", 0, block.height), "bad-cb-height")


def add_block(raw):
    block = Block(raw)
    if block.hash in blocks:
        return "RESULT_DUPLICATE"
    if not block.parent:
        return "RESULT_ORPHAN"
    branch = branch_of(block.parent)
    check_header(block, branch)
    require(merkle_root(block.ids) == block.root, "bad-txnmrklroot")
    check_repeats(block, branch)
    block.work = block.parent.work + work_of(block.bits)
    blocks[block.hash] = block
    for each in block.ids:
        holders.setdefault(each, []).append(block)
    if block.work > chain[-1].work:
        switch_to(branch + [block])
    return "RESULT_ACCEPTED"


def switch_to(branch):
    fork = next(block for block in reversed(branch) if is_in_chain(block))
    undone = chain[fork.height + 1 :]
    chain[:] = branch
    for mined in [each for each in mempool if is_mined(each, chain)]:
        del mempool[mined]
    for block in undone:
        print("undid block", block.height, file=sys.stderr)
        add_entries(block.transactions[1:], None)


def tip():
    return {"length": len(chain), "hash": chain[-1].hash, "chain_work": f"{chain[-1].work:016x}"}


def locator():
    depths = [2**n - 1 for n in range((len(chain) - 1).bit_length())] + [len(chain) - 1]
    return [chain[-1 - depth].hash for depth in depths]


def catch_up(peer, their_tip):
    if int(their_tip["chain_work"], 16) > chain[-1].work:
        send(peer, id=1, get_headers={"locator": locator()})


def fit(items, size):
    """Returns the first items, up to the one with which they reach `size` bytes."""
    taken = []
    for item in items:
        if size > 0:
            taken.append(item)
        size -= len(item)
    return taken


# Entries and mining


def add_entries(entries, sender):
    for raw in entries:
        if sha256d(raw) not in mempool and not is_mined(sha256d(raw), chain):
            mempool[sha256d(raw)] = raw
            send_to_all(sender, new_transactions={"transactions": [{"raw": raw}]})


def mine():
    coinbase = struct.pack("<BIQ64s", 0, len(chain), next(attempts), settings["name"].encode())
    transactions = [coinbase, *list(mempool.values())[:50]]
    root, bits = merkle_root([sha256d(each) for each in transactions]), next_bits(chain)
    time, target = max(clock["now"], median_time(chain) + 1), target_of(bits)
    for nonce in range(20000):
        header = struct.pack("<i32s32sIII", 1, chain[-1].hash, root, time, bits, nonce)
        if sha256d(header)[::-1] <= target:
            return add_block(header + bytes([len(transactions)]) + b"".join(transactions))


# Events


def handle(kind, body, peer):
    """Returns the answer, if the event is a request."""
    if kind == "start":
        settings.update(body)
        clock.update(now=body["now"], next_round=body["now"] + 5)
        genesis = Block(bytes.fromhex(body["genesis"]))
        genesis.work = work_of(genesis.bits)
        blocks[genesis.hash] = genesis
        chain.append(genesis)
        for address in body["addresses"]:
            learn(address)
    elif kind == "tick":
        clock["now"] = body["now"]
        keep_alive()
        if body["mine"]:
            mine()
    elif kind == "hello":
        peers[peer] = body["advertised_address"]
        learn(peers[peer])
        send(peer, id=1, get_peers={})
    elif kind == "goodbye":
        del peers[peer]
    elif kind == "ping":
        return {"pong": {"tip": tip()}}
    elif kind == "get_peers":
        return {"peers": {"peers": [{"address": address} for address in peers.values() if address][:100]}}
    elif kind == "peers":
        for item in body["peers"]:
            learn(item["address"])
    elif kind == "new_block":
        return {"verdict": {"result": add_block(bytes.fromhex(body["block"]["raw"]))}}
    elif kind == "get_headers":
        heights = {block.hash.hex(): block.height for block in chain}
        shared = next((heights[each] for each in body["locator"] if each in heights), 0)
        return {"headers": {"headers": [{"raw": block.raw[:80]} for block in chain[shared + 1 :][:2000]]}}
    elif kind == "get_blocks":
        found = [blocks[each].raw for each in map(bytes.fromhex, body["hashes"]) if each in blocks]
        return {"blocks": {"blocks": [{"raw": raw} for raw in fit(found, 2**20)]}}
    elif kind == "headers":
        hashes = [sha256d(raw) for raw in raws(body["headers"])]
        if missing := [each for each in hashes if each not in blocks]:
            send(peer, id=1, get_blocks={"hashes": missing[:512]})
        elif hashes:
            send(peer, id=1, get_headers={"locator": hashes[-1:] + locator()})
    elif kind == "blocks":
        for raw in raws(body["blocks"]):
            add_block(raw)
    elif kind == "new_transactions":
        add_entries(raws(body["transactions"]), peer)
    elif kind == "get_mempool":
        return {"mempool": {"ids": list(mempool)[:50000]}}
    elif kind == "get_transactions":
        found = [mempool[each] for each in map(bytes.fromhex, body["ids"]) if each in mempool]
        return {"transactions": {"transactions": [{"raw": raw} for raw in fit(found, 2**20)]}}


for line in sys.stdin:
    event = json.loads(line)
    peer, request_id, _ = event.pop("peer", None), event.pop("id", 0), event.pop("in_reply_to", 0)
    [(kind, body)] = event.items()
    heard[peer] = clock["now"]
    old_tip = chain[-1:]
    try:
        answer = handle(kind, body, peer)
    except RuleError as error:
        print("refused a block:", error, file=sys.stderr)
        answer = {"verdict": {"result": "RESULT_REJECTED", "code": str(error)}}
    if request_id and answer:
        send(peer, in_reply_to=request_id, **answer)
    if "tip" in body:
        catch_up(peer, body["tip"])
    if chain[-1:] != old_tip:
        send_to_all(peer, id=1, new_block={"block": {"raw": chain[-1].raw}, "tip": tip()})
    print(json.dumps(outbox, default=bytes.hex), flush=True)
    outbox.clear()
