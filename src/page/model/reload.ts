import { computed } from '@preact/signals';
import { IS_SERVED_BY_NODE } from './capabilities.js';
import { servingNode } from './node-states.js';

/** False while the node that served the page is down. A reload would then replace the page with the browser's error. */
export const canReload = computed(() => !IS_SERVED_BY_NODE || servingNode.value?.link !== 'down');
