type Listener<T> = (payload: T) => void;

/** The subscribe-only view of a module's events. `EventMap` maps event names to payloads. */
export interface EventSource<EventMap> {
  /** @returns a function that ends the subscription. */
  on<Name extends keyof EventMap>(name: Name, listener: Listener<EventMap[Name]>): () => void;
  /** Like `on`, but only for the next event. */
  once<Name extends keyof EventMap>(name: Name, listener: Listener<EventMap[Name]>): () => void;
}

/** A typed event emitter. Only the owner of the hub can emit. Listeners are called in the order of subscription. */
export class EventHub<EventMap> implements EventSource<EventMap> {
  readonly #listeners = new Map<keyof EventMap, Set<Listener<never>>>();

  /** @param onFault receives the error of a listener that throws during `emit`. */
  constructor(private readonly onFault: (error: Error) => void) {}

  on<Name extends keyof EventMap>(name: Name, listener: Listener<EventMap[Name]>): () => void {
    // Wrap the listener so that the same function can be subscribed twice.
    const own: Listener<EventMap[Name]> = (payload) => listener(payload);
    const present = this.#listeners.get(name);
    if (present === undefined) this.#listeners.set(name, new Set([own]));
    else present.add(own);
    return () => void this.#listeners.get(name)?.delete(own);
  }

  once<Name extends keyof EventMap>(name: Name, listener: Listener<EventMap[Name]>): () => void {
    const off = this.on(name, (payload) => {
      off();
      listener(payload);
    });
    return off;
  }

  /** Calls all listeners. If a listener throws, its error goes to `onFault` and the remaining listeners still run. */
  emit<Name extends keyof EventMap>(name: Name, payload: EventMap[Name]): void {
    for (const listener of this.#listenersOf(name)) {
      try {
        listener(payload);
      } catch (error) {
        this.onFault(error instanceof Error ? error : new Error(String(error)));
      }
    }
  }

  /** Calls all listeners. If a listener throws, the rest are skipped and the error propagates to the caller. */
  emitOrThrow<Name extends keyof EventMap>(name: Name, payload: EventMap[Name]): void {
    for (const listener of this.#listenersOf(name)) listener(payload);
  }

  #listenersOf<Name extends keyof EventMap>(name: Name): Listener<EventMap[Name]>[] {
    return [...(this.#listeners.get(name) ?? [])] as Listener<EventMap[Name]>[];
  }
}
