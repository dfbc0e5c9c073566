"""Completes and checks .ots files with Debian's python3-opentimestamps, following the steps of `ots upgrade` and `ots verify`.

usage: anchored-ots.py upgrade PROOF           queries the calendars that the proof names, and merges their responses into it
       anchored-ots.py verify URL FILE PROOF   queries Bitcoin's JSON-RPC; prints the block's height, and the number of
                                               copies with one changed byte that still verify
"""
import sys

import bitcoin.rpc
from opentimestamps.calendar import RemoteCalendar
from opentimestamps.core.notary import BitcoinBlockHeaderAttestation, PendingAttestation
from opentimestamps.core.serialize import BytesDeserializationContext, BytesSerializationContext
from opentimestamps.core.timestamp import DetachedTimestampFile


def read(path):
    with open(path, "rb") as file:
        return file.read()


def parse(proof):
    return DetachedTimestampFile.deserialize(BytesDeserializationContext(proof))


def directly_attested(stamp):
    if stamp.attestations:
        yield stamp
    else:
        for result in stamp.ops.values():
            yield from directly_attested(result)


def upgrade(path):
    proof = parse(read(path))
    for stamp in list(directly_attested(proof.timestamp)):
        for attestation in list(stamp.attestations):
            if isinstance(attestation, PendingAttestation):
                stamp.merge(RemoteCalendar(attestation.uri).get_timestamp(stamp.msg))
    context = BytesSerializationContext()
    proof.serialize(context)
    with open(path, "wb") as file:
        file.write(context.getbytes())


class Verifier:
    def __init__(self, url):
        self.proxy = bitcoin.rpc.Proxy(service_url=url)
        self.tip = self.proxy.getblockcount()
        self.headers = {}

    def header_at(self, height):
        if height > self.tip:
            raise ValueError("no such block")
        if height not in self.headers:
            self.headers[height] = self.proxy.getblockheader(self.proxy.getblockhash(height))
        return self.headers[height]

    def verify(self, stamped, proof_bytes):
        proof = parse(proof_bytes)
        if proof.file_digest != proof.file_hash_op(stamped):
            raise ValueError("another file")
        for message, attestation in proof.timestamp.all_attestations():
            if isinstance(attestation, BitcoinBlockHeaderAttestation):
                attestation.verify_against_blockheader(message, self.header_at(attestation.height))
                return attestation.height
        raise ValueError("no block is named")

    def holds(self, stamped, proof):
        try:
            self.verify(stamped, proof)
            return True
        except Exception:
            return False


def changed(whole):
    for at in range(len(whole)):
        copy = bytearray(whole)
        copy[at] ^= 1 << at % 8
        yield bytes(copy)


if sys.argv[1] == "upgrade":
    upgrade(sys.argv[2])
else:
    verifier = Verifier(sys.argv[2])
    stamped, proof = read(sys.argv[3]), read(sys.argv[4])
    height = verifier.verify(stamped, proof)
    held = sum(verifier.holds(copy, proof) for copy in changed(stamped))
    print(height, held + sum(verifier.holds(stamped, copy) for copy in changed(proof)))
