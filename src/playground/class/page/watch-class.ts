import { computed, effect, signal, untracked, type ReadonlySignal } from '@preact/signals';
import type { ClassView } from '../../../client/answers.js';
import type { InputOf, Route } from '../../../client/routes.js';
import { announce } from '../../../page/model/announce.js';
import { classChanges, homeRestarts } from '../../../page/model/changes.js';
import { servingNode, servingUrl } from '../../../page/model/node-states.js';
import { rereader } from '../../../page/model/rereader.js';
import { request, reasonOf, send } from '../../../page/model/rest.js';
import { writeTokens } from '../../../page/model/tokens.js';

export type Guest = ClassView['guests'][number];

export const isConnected = ({ lastSeenSeconds }: Guest): boolean => lastSeenSeconds === 0;

const ownClassroom = signal<ClassView | undefined>(undefined);
/** The class of students who mine for this node, or undefined if there is none. */
export const classroom: ReadonlySignal<ClassView | undefined> = ownClassroom;

export const presentGuests = computed(
  () =>
    classroom.value &&
    new Map(classroom.value.guests.filter(({ state }) => state === 'here').map(({ number, name }) => [number, name])),
);

const ownClassError = signal('');
/** The reason why the node rejected the last change. */
export const classError: ReadonlySignal<string> = ownClassError;

/** A class lives on one node, so no other node can replace it. */
const hasClass = computed(() => servingNode.value?.status?.class === true);

/**
 * If the node hosts a class, fetches the state of the class, and fetches it again whenever the node reports a change.
 */
export function watchClass(): void {
  effect(() => {
    void classChanges.value;
    void homeRestarts.value;
    writeTokens.of(servingUrl());
    if (hasClass.value) untracked(() => void readClass());
    else ownClassroom.value = undefined;
  });
}

const readClass = rereader(async () => {
  try {
    // Try the write token first, because a read token does not reveal the join code.
    const view = await send(servingUrl(), 'GET /class', {}, { isBackground: true }).catch(() =>
      request(servingUrl(), 'GET /class', {}),
    );
    return { show: () => (ownClassroom.value = view) };
  } catch {
    // Keep the last view of the classroom. `GET /class` is repeated once the node is reachable.
    return {};
  }
}, Infinity);

type ClassChange = Extract<Route, `POST /class/${string}`>;

/** @returns whether the node applied the change. */
export async function changeClass<R extends ClassChange>(route: R, input: InputOf<R>, done: string): Promise<boolean> {
  ownClassError.value = '';
  try {
    ownClassroom.value = await send(servingUrl(), route, input);
    announce(done);
    return true;
  } catch (error) {
    ownClassError.value = reasonOf(error);
    return false;
  }
}
