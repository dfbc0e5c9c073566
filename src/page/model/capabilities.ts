// What the page can rely on. minichain.html, whose nodes run inside the browser tab, lacks all of it, so its build
// replaces this module. These are separate constants, so that each build drops the code that it cannot run.

/** Other programs can reach the nodes: curl, the command line, phones, and the browser's links. */
export const ARE_NODES_REACHABLE: boolean = true;

/** The page comes from a node, which also serves the API's documentation, and a new page after an upgrade. */
export const IS_SERVED_BY_NODE: boolean = true;

/** The home node can forward requests to the other nodes of the lab. */
export const CAN_NODES_FORWARD: boolean = true;

/** The nodes keep running while the page reloads. */
export const IS_CHAIN_KEPT_ON_RELOAD: boolean = true;

/** The nodes keep mining while the page's tab is hidden. */
export const CAN_NODES_MINE_UNSEEN: boolean = true;

/** Only this page can read its storage. All HTML files on a disk share one, and so do all pages of a web host. */
export const IS_STORAGE_PRIVATE: boolean = true;
