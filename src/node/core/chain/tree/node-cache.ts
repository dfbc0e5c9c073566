import type { Ancestors, BlockNode, LinkedNode } from '../../../../consensus/block-tree.js';

/** Nodes are kept and collected in families of consecutive ids, because a WeakRef costs more memory than a node. */
const FAMILY = 64;
/** Recently used families are protected from collection, because the rules keep walking the same few ancestors. */
const RECENT = 16;
const FIRST_SWEEP = 256;

/** Each node references its family, and so keeps it alive. */
class Family implements Ancestors {
  readonly nodes: (LinkedNode | undefined)[] = Array.from({ length: FAMILY });

  constructor(
    readonly number: number,
    readonly ancestorOf: Ancestors['ancestorOf'],
  ) {}
}

/**
 * Gives each block one BlockNode object for as long as that object is referenced anywhere, so that nodes can be
 * compared with `===`. A node cannot be collected before the current event-loop iteration ends, so code that visits
 * many blocks must either yield or work with ids.
 */
export class NodeCache {
  readonly #live = new Map<number, WeakRef<Family>>();
  readonly #recent: Family[] = [];
  #sweepAt = FIRST_SWEEP;

  constructor(private readonly ancestorOf: Ancestors['ancestorOf']) {}

  get(id: number): BlockNode | undefined {
    return this.#familyOf(id).nodes[id % FAMILY];
  }

  add(node: LinkedNode): BlockNode {
    const family = this.#familyOf(node.id);
    return (family.nodes[node.id % FAMILY] = node.findAncestorsIn(family));
  }

  #familyOf(id: number): Family {
    const number = Math.floor(id / FAMILY);
    const recent = this.#recent[number % RECENT];
    if (recent?.number === number) return recent;
    const family = this.#live.get(number)?.deref() ?? this.#createFamily(number);
    this.#recent[number % RECENT] = family;
    return family;
  }

  #createFamily(number: number): Family {
    const family = new Family(number, this.ancestorOf);
    this.#live.set(number, new WeakRef(family));
    if (this.#live.size >= this.#sweepAt) {
      for (const [each, held] of this.#live) if (held.deref() === undefined) this.#live.delete(each);
      this.#sweepAt = Math.max(FIRST_SWEEP, this.#live.size * 2);
    }
    return family;
  }
}
