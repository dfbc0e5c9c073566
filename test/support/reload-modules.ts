// Vitest's setup file for the page's tests. The page keeps its state in modules, which files in one worker would share.
import { vi } from 'vitest';

vi.resetModules();
