// Stage 15: five copies of the program form a network.
import type { Entry } from '../../../../consensus/transaction.js';
import { ANY_LINK, Network, type Shape } from '../network.js';
import type { Bench } from '../rig.js';
import { RULES } from '../rules.js';
import type { Stage } from './steps.js';

const LINE: Shape = (a, b) => Math.abs(a - b) === 1;
const RING: Shape = (a, b) => [1, 4].includes(Math.abs(a - b));
const isOnSmallSide = (number: number): boolean => number <= 2;
const SPLIT: Shape = (a, b) => RING(a, b) && isOnSmallSide(a) === isOnSmallSide(b);

export const OWN_NETWORK: Stage = { title: 'A network of your own', run: play };

async function play(bench: Bench): Promise<void> {
  const net = new Network(bench);
  net.note('TEST 1: the nodes find each other.');
  const n1 = await net.start();
  const n2 = await net.start(n1);
  await net.expectLinks();
  const n3 = await net.start(n2);
  await net.expectLinks();
  const n4 = await net.start(n3);
  await net.expectLinks();

  net.note('TEST 2: an entry and a block travel.');
  await net.reshape(LINE, 'The network becomes a line: n1 - n2 - n3 - n4.');
  await net.expectMined(n4, [await net.post(n1, 'Test from n1')], RULES.relayEntry);

  net.note('TEST 3: a node joins late.');
  const sixth = await net.mine(n1, 5);
  await net.expectTip(sixth, RULES.behind);
  await net.reshape(ANY_LINK, 'Every link is possible again.');
  await net.expectLinks();
  const n5 = await net.start(n4);
  await net.expectTip(sixth, RULES.behind);
  await net.expectLinks();

  net.note('TEST 4: three miners compete.');
  await net.reshape(RING, 'The network becomes a ring: n1 - n2 - n3 - n4 - n5 - n1.');
  const entries: Entry[] = [];
  for (const rig of [n1, n3, n4]) {
    entries.push(await net.post(rig, `Tx of ${rig.name}`));
    await net.mine(rig);
  }
  await net.wait(4);
  await net.expectTip(await net.mine(n2), RULES.switch);
  await net.expectMined(n5, entries, RULES.undone);

  net.note('TEST 5: the network splits and heals.');
  await net.reshape(SPLIT, 'n1 and n2 are cut off from n3, n4 and n5.');
  const lost = await net.post(n1, 'on the small side');
  const [small, large] = [await net.mine(n1, 2), await net.mine(n4, 3)];
  await net.expectTip(small, RULES.switch, [n1, n2]);
  await net.expectTip(large, RULES.switch, [n3, n4, n5]);
  await net.reshape(RING, 'The ring is whole again.');
  await net.expectLinks();
  await net.expectTip(large, RULES.switch);
  await net.expectMined(n4, [lost], RULES.undone);

  net.note('TEST 6: a node dies.');
  await net.kill(n3);
  await net.expectMined(n4, [await net.post(n2, 'the long way round')], RULES.relayEntry);
}
