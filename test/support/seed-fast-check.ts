import * as fc from 'fast-check';
import { chooseSeed } from './seeded-random.js';

fc.configureGlobal({ seed: chooseSeed() });
