import { computed } from '@preact/signals';
import { home } from './node-states.js';
import { hasClass } from './plug.js';
import { chapterAddress, isPresenting, route, type Route } from './route.js';

const LOG_ROUTES: ReadonlySet<Route['name']> = new Set(['overview', 'search', 'entry', 'proof']);

/** Until the node responds, the page cannot know which view to show. */
export const isConnecting = computed(() => home.value?.link === 'connecting');

/** A network with members opens on its log, unless the page is used for teaching. */
export const opensOnLog = computed(
  () =>
    home.value?.status?.final != null && !isPresenting.value && chapterAddress.value === undefined && !hasClass.value,
);

export const showsLog = computed(() => opensOnLog.value && LOG_ROUTES.has(route.value.name));
