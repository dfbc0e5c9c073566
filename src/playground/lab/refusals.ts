/** Why the lab refuses a link. The nodes at both ends log the reason, so it must be true for both. */
export const LAB_REFUSALS = {
  cut: 'the lab has cut this link, until `minichain lab heal`',
  otherSide: 'the lab has split the network between these two nodes, until `minichain lab heal`',
  noSide: 'the lab has split the network, and the outside node is in no group, until `minichain lab heal`',
  noLinkInShape: "the lab's shape has no such link",
  outsideShape: "the lab's shape keeps outside nodes out, until `minichain lab shape free`",
} as const;

export function isLabRefusal(reason: string): boolean {
  return Object.values<string>(LAB_REFUSALS).includes(reason);
}
