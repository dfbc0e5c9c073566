import { signal, type ReadonlySignal } from '@preact/signals';
import { ignoringErrors } from '../../common/ignoring-errors.js';
import { IS_SERVED_BY_NODE } from './capabilities.js';
import { readPastedHash } from '../../common/text/pasted.js';

/** Selects the view. In a network with members, `overview` is the log and `blocks` is the tree with its panels. */
export type Route =
  | { readonly name: 'overview' | 'blocks' }
  | { readonly name: 'block' | 'past' | 'entry' | 'proof'; readonly id: string }
  | { readonly name: 'search'; readonly id: string; readonly period?: string };

const DETAIL_ROUTES = ['block', 'past', 'entry', 'proof', 'search'] as const;

const ownRoute = signal<Route>({ name: 'overview' });
export const route: ReadonlySignal<Route> = ownRoute;
const ownIsPresenting = signal(false);
/** Whether the page is in projector mode, which uses large type and shows only what a class of students needs. */
export const isPresenting: ReadonlySignal<boolean> = ownIsPresenting;
const ownChapterAddress = signal<string | undefined>(undefined);
/** The value of `?learn`, such as `wallets/keys`. It may be empty, and is undefined while no chapter is open. */
export const chapterAddress: ReadonlySignal<string | undefined> = ownChapterAddress;

/** Reads the page's address, now and whenever it changes. */
export function watchLocation(): void {
  const readRoute = (): void => void (ownRoute.value = parse(location.hash));
  readRoute();
  readSettings();
  addEventListener('hashchange', readRoute);
  addEventListener('popstate', readSettings);
}

/** Switches projector mode without a reload, which would lose the page's state. */
export function present(isOn: boolean): void {
  goToSettings(presentHref(isOn));
}

export function presentHref(isOn: boolean): string {
  return hrefWith('present', isOn ? '' : undefined);
}

/** Opens a chapter; undefined closes it. */
export function learn(address: string | undefined): void {
  goToSettings(learnHref(address));
}

export function learnHref(address: string | undefined): string {
  return hrefWith('learn', address);
}

export const sheetHref = (): string => hrefWith('sheet', '');

/** Returns this page's URL with a query parameter set, or removed if `value` is undefined. */
function hrefWith(name: string, value: string | undefined): string {
  const query = new URLSearchParams(location.search);
  if (value === undefined) query.delete(name);
  else query.set(name, value);
  const text = String(query)
    .replaceAll(/=(?=&|$)/g, '')
    .replaceAll('%2F', '/');
  const page = IS_SERVED_BY_NODE ? './' : location.href.replace(/[?#].*/, '');
  return text === '' ? page : `${page}?${text}`;
}

function goToSettings(href: string): void {
  history.pushState(null, '', href + location.hash);
  readSettings();
}

function readSettings(): void {
  ownIsPresenting.value = setting('present') !== undefined;
  ownChapterAddress.value = setting('learn');
}

function setting(name: string): string | undefined {
  return new URLSearchParams(location.search).get(name) ?? undefined;
}

export function hrefOf(to: Route): string {
  if (to.name === 'search' && to.period) return `#/search/${encodeURIComponent(to.id)}?${to.period}`;
  if ('id' in to) return `#/${to.name}/${encodeURIComponent(to.id)}`;
  return to.name === 'blocks' ? '#/blocks' : '#/';
}

export function goTo(to: Route): void {
  location.hash = hrefOf(to);
}

function parse(hash: string): Route {
  if (hash === '#/blocks') return { name: 'blocks' };
  const [, key, period] = /^#\/search\/(.+)\?((?:since|until)=.*)$/.exec(hash) ?? [];
  if (key && period) return { name: 'search', id: decode(key), period };
  const [, place, id] = /^#\/(\w+)\/(.+)$/.exec(hash) ?? [];
  const name = DETAIL_ROUTES.find((known) => known === place);
  if (name === undefined || id === undefined) return { name: 'overview' };
  const text = decode(id);
  // A chat program may treat the full stop after a link as part of the link, so remove such characters from the block
  // or entry hash. The ids of the other routes are not plain hashes and are left as they are.
  const pasted = name === 'block' || name === 'entry' ? readPastedHash(text) : undefined;
  return { name, id: pasted?.isWhole ? pasted.start : text };
}

function decode(text: string): string {
  return ignoringErrors(() => decodeURIComponent(text)) ?? text;
}
