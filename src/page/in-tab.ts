/**
 * Whether this is minichain.html, whose nodes run inside the browser tab. Only `fetch` reaches them: no link and no
 * other program does. The build of that file replaces this module, and the other builds drop the code that it guards.
 */
export const IS_IN_TAB: boolean = false;
