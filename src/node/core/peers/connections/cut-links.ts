import { Injectable } from '@nestjs/common';
import { linkRefusal } from '../protocol/farewell.js';
import { isKeyId, type KeyId } from '../protocol/node-key.js';

/** Who asked for a node to be refused. The operator and the lab can each lift only their own refusals. */
export type Refuser = 'operator' | 'lab';

export interface RefusedLink {
  /** The node id or key under which the node was refused. */
  readonly name: string;
  /** The keys of the nodes that `name` referred to at the time of the refusal. */
  readonly keys: ReadonlySet<KeyId>;
  /** The node's last known address, or undefined if it has never been seen. */
  readonly address: string | undefined;
  /** Who asked for the refusal, each with the reason that the node is told, if one was given. Never empty. */
  readonly by: ReadonlyMap<Refuser, string | undefined>;
}

/**
 * The nodes with which this node refuses any session, whichever side dials. A refusal by node id also applies to the
 * keys that had this id, so that a refused node cannot return under another id. Refusals are kept in memory only.
 */
@Injectable()
export class CutLinks {
  readonly #links = new Map<string, RefusedLink>();

  get all(): readonly RefusedLink[] {
    return [...this.#links.values()];
  }

  /** @param key undefined if only the node id is known. */
  has(nodeId: string | undefined, key: KeyId | undefined): boolean {
    return this.#find(nodeId, key) !== undefined;
  }

  /** Returns the Goodbye reason for a node, or undefined if it is not refused. */
  reasonFor(nodeId: string, key: KeyId): string | undefined {
    const link = this.#find(nodeId, key);
    return link && ([...link.by.values()][0] ?? linkRefusal(nodeId));
  }

  /**
   * @param keys the node's known keys.
   * @param address the node's current address, if known.
   */
  refuse(name: string, keys: Iterable<KeyId>, address: string | undefined, by: Refuser, reason?: string): void {
    const before = this.#links.get(name);
    this.#links.set(name, {
      name,
      keys: new Set([...(before?.keys ?? []), ...keys]),
      address: address ?? before?.address,
      by: new Map(before?.by).set(by, reason),
    });
  }

  /**
   * Lifts the refusal made by `by`. The node stays refused if the other Refuser also refuses it.
   * @param name the node id or key under which the node was refused.
   */
  allow(name: string, by: Refuser): void {
    for (const link of this.all) {
      if (link.name !== name && !link.keys.has(name)) continue;
      const others = [...link.by].filter(([other]) => other !== by);
      if (others.length === 0) this.#links.delete(link.name);
      else this.#links.set(link.name, { ...link, by: new Map(others) });
    }
  }

  #find(nodeId: string | undefined, key: KeyId | undefined): RefusedLink | undefined {
    return this.all.find(
      ({ name, keys }) => (name === nodeId && !isKeyId(name)) || (key !== undefined && (name === key || keys.has(key))),
    );
  }
}
