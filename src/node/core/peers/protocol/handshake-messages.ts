import type { BlockNode } from '../../../../consensus/block-tree.js';
import { hashToBytes } from '../../../../consensus/codec.js';
import { SIGNATURE_BYTES, isSignedBy } from '../../../../consensus/ed25519.js';
import { createHello, type SelfIdentity } from './hello.js';
import { WireError, type BodyOf } from './messages.js';
import type { OwnTip } from './wire.js';
import type { Direction } from '../peer.js';

const DOMAIN = Buffer.from('minichain handshake');

type Role = 'dialler' | 'acceptor';
const ROLE_BYTES: Readonly<Record<Role, Buffer>> = { dialler: Buffer.of(0), acceptor: Buffer.of(1) };

/** The fields of one side's Hello that a Proof covers. */
type Party = Pick<BodyOf<'hello'>, 'publicKey' | 'nonce' | 'instanceNonce' | 'nodeId'>;

/** Our side of one exchange of Hellos and Proofs (see peer.proto). */
export class HandshakeMessages {
  readonly #self: SelfIdentity;
  readonly #genesis: BlockNode;
  readonly #nonce: Buffer;
  readonly #ourRole: Role;

  /**
   * @param direction 'outbound' if we dialled.
   * @param nonce 32 random bytes, used for this session alone.
   */
  constructor(self: SelfIdentity, genesis: BlockNode, direction: Direction, nonce: Uint8Array) {
    this.#self = self;
    this.#genesis = genesis;
    this.#nonce = Buffer.from(nonce);
    this.#ourRole = direction === 'outbound' ? 'dialler' : 'acceptor';
  }

  hello(tip: OwnTip): BodyOf<'hello'> {
    return createHello(this.#self, this.#nonce, this.#genesis, tip);
  }

  /** Returns our Proof in response to the peer's Hello. */
  prove(theirs: Party): BodyOf<'proof'> {
    return { signature: this.#self.key.sign(this.#statement(this.#ourRole, theirs)) };
  }

  /** @throws WireError `wrong-proof` unless the signature shows that the peer owns the key in its Hello. */
  checkProof(theirs: Party, { signature }: BodyOf<'proof'>): void {
    const statement = this.#statement(this.#ourRole === 'dialler' ? 'acceptor' : 'dialler', theirs);
    if (signature.length === SIGNATURE_BYTES && isSignedBy(statement, theirs.publicKey, signature)) return;
    const detail =
      signature.length === SIGNATURE_BYTES
        ? `the Proof is not a signature of the expected ${statement.length} bytes by the key in the Hello: ` +
          'either the signed bytes differ from those that peer.proto lists, or another key signed them'
        : `the signature in the Proof has ${signature.length} bytes instead of ${SIGNATURE_BYTES}`;
    throw new WireError('wrong-proof', detail);
  }

  /**
   * Builds the bytes that a Proof signs. They include both keys, so that a peer cannot relay our nonce to a third node
   * and present that node's signature as its own.
   */
  #statement(signer: Role, theirs: Party): Buffer {
    const { key, instanceNonce, nodeId } = this.#self;
    const ours: Party = { publicKey: key.publicKey, nonce: this.#nonce, instanceNonce, nodeId };
    const [dialler, acceptor] = this.#ourRole === 'dialler' ? [ours, theirs] : [theirs, ours];
    const signing = signer === 'dialler' ? dialler : acceptor;
    const instance = Buffer.alloc(8);
    instance.writeBigUInt64LE(signing.instanceNonce);
    return Buffer.concat([
      DOMAIN,
      ROLE_BYTES[signer],
      hashToBytes(this.#genesis.hash),
      dialler.nonce,
      acceptor.nonce,
      dialler.publicKey,
      acceptor.publicKey,
      instance,
      Buffer.from(signing.nodeId),
    ]);
  }
}
