import { expect, it } from 'vitest';
import { isForeignHost } from './guards.js';

it.each(['minichain-0.minichain-peers', 'minichain-0.minichain-peers.:8091', 'minichain.logs.svc'])(
  'accepts %s, which nobody can register',
  (host) => expect(isForeignHost(host, new Set())).toBe(false),
);

it.each(['minichain-0.minichain-peers.com', 'my-site.example', 'site.xn--p1ai', 'site.XN--vermgensberater-ctb'])(
  'refuses %s, which may be a public name',
  (host) => expect(isForeignHost(host, new Set())).toBe(true),
);
