// Says what happens to the node's connections. A program redials every few seconds, so each fact is said only once.
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { BoundedMap } from '../../../node/base/common/limits/bounded-map.js';
import { isLoopback } from '../../../node/base/config/address.js';
import { SPEAKS_TLS } from '../../../node/core/peers/grpc/dial-failure.js';
import { hostOf } from '../../../node/core/peers/protocol/address.js';
import {
  DUPLICATE_SESSION,
  OTHER_NETWORK,
  isBan,
  linkRefusal,
  refusalKindOf,
  type Farewell,
} from '../../../node/core/peers/protocol/farewell.js';
import { isLabRefusal } from '../../lab/refusals.js';
import { notCovered } from './find-network.js';
import { HAS_MEMBERS, OWN_ADDRESS } from './links.js';

const MAX_REMEMBERED = 1_000;

type State = 'connected' | 'lost' | 'cut' | 'banned';

export class LinkNews {
  /** What was said last about each node, by its name, or by its address if it has never been connected. */
  readonly #said = new BoundedMap<string, State>(MAX_REMEMBERED);
  readonly #nameAt = new BoundedMap<string, string>(MAX_REMEMBERED);

  constructor(
    private readonly ownName: string,
    private readonly firstAddress: string,
    private readonly say: (text: string) => void,
  ) {}

  opened(name: string, nodeId: string, addresses: readonly string[]): void {
    for (const address of addresses) this.#nameAt.set(address, name);
    const clash = nodeId === this.ownName ? ' It has the same name as your node: choose another with --name.' : '';
    this.#sayOnce(name, 'connected', `Connected to ${name}.${clash}`);
  }

  closed(name: string, farewell: Farewell): void {
    if (farewell.reason === DUPLICATE_SESSION || this.#saysRefusal(name, farewell)) return;
    this.#sayOnce(name, 'lost', `Lost ${name}: ${describe(farewell)}.`);
  }

  /** @returns an error if there is no point in going on. */
  failed(address: string, farewell: Farewell): CliError | undefined {
    const { reason } = farewell;
    const name = this.#nameAt.get(address);
    const isFirst = address === this.firstAddress;
    if (refusalKindOf(reason) === OTHER_NETWORK) {
      // A classmate's node may move to another network while the others stay.
      if (name !== undefined && (isFirst || isLoopback(hostOf(address))))
        return new CliError(`${name} has changed to another chain: join again to follow it`, EXIT.failed);
      const advice = 'give --peer all that `minichain start --open` prints after --join, or use --url';
      if (isFirst) return new CliError(`the network at ${address} has other rules: ${advice}`, EXIT.failed);
    }
    if (isFirst && reason === HAS_MEMBERS) return notCovered('members');
    if (isFirst && reason === SPEAKS_TLS) return notCovered('TLS between its nodes');
    if (reason === DUPLICATE_SESSION || reason === OWN_ADDRESS || this.#saysRefusal(name ?? address, farewell))
      return undefined;
    // Peers also pass on addresses that are outdated, or that work only for them.
    if (isFirst && name === undefined)
      this.#sayOnce(address, 'lost', `Cannot connect to ${address}: ${describe(farewell)}.`);
    return undefined;
  }

  #saysRefusal(name: string, farewell: Farewell): boolean {
    const isCut = isLabRefusal(farewell.reason) || farewell.reason === linkRefusal(this.ownName);
    if (isCut) {
      const text = `The link to ${name} is cut. This is not a ban. ${name} says: ${describe(farewell)}.`;
      this.#sayOnce(name, 'cut', text);
    } else if (isBan(farewell)) {
      const text = [
        `${name} has banned your node: it refuses to talk to it, because your node broke a rule.`,
        `It says: ${describe(farewell)}.`,
        "Fix your program, and join again. A ban by a node on your own computer ends with this run. Another computer's lasts until it is lifted there.",
      ];
      this.#sayOnce(name, 'banned', text.join(' '));
    }
    return isCut || isBan(farewell);
  }

  #sayOnce(name: string, state: State, text: string): void {
    if (this.#said.get(name) !== state) this.say(text);
    this.#said.set(name, state);
  }
}

function describe({ reason, detail }: Farewell): string {
  return detail === undefined ? reason : `${reason} (${detail})`;
}
