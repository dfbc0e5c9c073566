import * as fc from 'fast-check';
import { chooseSeed } from './seed.js';

fc.configureGlobal({ seed: chooseSeed() });
